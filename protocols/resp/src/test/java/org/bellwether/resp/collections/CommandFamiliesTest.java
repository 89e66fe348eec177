package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.resp.RealRedis;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Makes sure that no command on collections is missing in the comparisons with Redis.
@NeedsRedis
class CommandFamiliesTest {
    private static final Set<String> GROUPS = Set.of("hash", "list", "set", "sorted-set", "stream",
            "geo", "bitmap", "hyperloglog");

    @Test
    void everyCommandOfRedisBelongsToAFamily(@TempDir Path dir) throws IOException {
        var families = List.of(new HashAndSetDifferentialTest(), new ListDifferentialTest(),
                new SortedSetDifferentialTest(), new StreamDifferentialTest(),
                new GeoDifferentialTest(), new BitmapDifferentialTest(),
                new HyperLogLogDifferentialTest());
        try (var redis = new RealRedis(dir); var client = redis.connect()) {
            var untested = DocumentedCommand.all(client).stream()
                    .filter(command -> GROUPS.contains(command.group()))
                    .filter(command -> families.stream().noneMatch(each -> each.includes(command)))
                    .map(DocumentedCommand::name).toList();
            // These two test Redis itself.
            assertEquals(List.of("pfdebug", "pfselftest"), untested);
        }
    }
}
