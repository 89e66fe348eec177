package org.bellwether.tests.released;

import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/// The writes that clients sent to a cluster before it was killed. Each key has one writer, which
/// stops at its first unknown outcome, so only the last write of a key can be unknown.
final class RecordedWrites {
    private final Map<String, List<Write>> byKey;

    private enum Kind {
        SET, INCR, PUSH
    }

    private record Write(boolean isAcknowledged, Kind kind, String key, String value) {
        static Write parse(String line) {
            var words = List.of(line.split(" ", -1));
            return new Write(words.getFirst().equals("acknowledged"),
                    Kind.valueOf(words.get(1).toUpperCase(Locale.ROOT)), words.get(2),
                    words.get(3));
        }
    }

    /// @param file has lines such as `acknowledged set KEY VALUE` and `unknown incr KEY 1`
    RecordedWrites(Path file) throws IOException {
        byKey = Files.readAllLines(file).stream().map(Write::parse).collect(groupingBy(Write::key));
        assertFalse(byKey.isEmpty(), "no writes are recorded");
    }

    /// Expects each acknowledged write to have run once, and each unknown one at most once.
    void check(Jedis redis) {
        byKey.forEach((key, writes) -> {
            var sent = writes.stream().map(Write::value).toList();
            var found = valuesApplied(redis, writes.getFirst().kind(), key);
            long acknowledged = writes.stream().filter(Write::isAcknowledged).count();
            assertTrue(found.size() >= acknowledged && found.size() <= sent.size(),
                    () -> "%s has %d writes, of %d sent and %d acknowledged".formatted(key,
                            found.size(), sent.size(), acknowledged));
            assertEquals(sent.subList(0, found.size()), found, key);
        });
    }

    /// Returns the value of each write that the key shows, in their order.
    private static List<String> valuesApplied(Jedis redis, Kind kind, String key) {
        return switch (kind) {
            case SET -> Stream.ofNullable(redis.get(key)).toList();
            case INCR -> Collections.nCopies(
                    Integer.parseInt(Objects.requireNonNullElse(redis.get(key), "0")), "1");
            case PUSH -> redis.lrange(key, 0, -1);
        };
    }
}
