package org.bellwether.resp.collections;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the random conversations of the differential tests with Redis 8.8, which adds its newer commands
/// and options to them.
@Tag("long")
@Timeout(600)
@EnabledIf(value = "org.bellwether.resp.RealRedis#hasVersion8",
        disabledReason = "TEST_REDIS_8 does not name a redis-server 8.8")
class RecentRedisTest {
    static List<Named<CollectionDifferential>> families() {
        return List.of(Named.of("strings", new Strings()),
                Named.of("streams", new StreamDifferentialTest()),
                Named.of("hashes", new HashAndSetDifferentialTest()),
                Named.of("lists", new Lists()),
                Named.of("bitmaps", new BitmapDifferentialTest()),
                Named.of("sorted sets", new SortedSetDifferentialTest()));
    }

    @ParameterizedTest
    @MethodSource("families")
    void everyCommandAndOptionRepliesAsInRedis(CollectionDifferential family, @TempDir Path dir)
            throws Exception {
        family.isRecent = true;
        try {
            family.start(dir);
            family.compareAll();
        } finally {
            family.stop();
        }
    }

    /// The random conversations leave this out, because their idle times are too close.
    @Test
    void claimWithACountTakesTheLongestIdleEntries(@TempDir Path dir) throws Exception {
        var streams = new StreamDifferentialTest();
        streams.isRecent = true;
        try {
            streams.start(dir);
            streams.assertSameLines("XADD s 1 f v", "XADD s 2 f v", "XADD s 3 f v",
                    "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", "XADD s 4 f v",
                    "XADD s 5 f v", "XCLAIM s g c 0 1 IDLE 1000000",
                    "XCLAIM s g c 0 2 IDLE 2000000", "XCLAIM s g c 0 3 IDLE 3000000",
                    "XREADGROUP GROUP g d COUNT 2 CLAIM 500000 STREAMS s >",
                    "XREADGROUP GROUP g d COUNT 2 CLAIM 500000 STREAMS s >", "XPENDING s g - + 9");
        } finally {
            streams.stop();
        }
    }

    private static final class Lists extends ListDifferentialTest {
        /// For `SORT`, an element that is empty or begins with a space is a number in Redis 7.4,
        /// but not in Redis 8.8.
        @Override
        @Nullable
        List<String> adjusted(List<String> request) {
            boolean differs = request.getFirst().startsWith("sort") && request.size() > 1
                    && askRedis("LRANGE", request.get(1), "0", "-1") instanceof List<?> elements
                    && elements.stream().anyMatch(element -> element.toString().matches("| .*"));
            return differs ? null : super.adjusted(request);
        }
    }

    private static final class Strings extends StringDifferentialTest {
        @Override
        boolean includes(DocumentedCommand command) {
            return List.of("increx", "digest", "msetex", "delex", "substr")
                    .contains(command.name());
        }

        @Override
        List<String> setUp() {
            return List.of("SET k1 " + random.nextInt(9), "SET k2 hello", "RPUSH k3 a");
        }

        @Override
        String value(String command, Parameter parameter) {
            if (parameter.name().endsWith("digest"))
                return oneOf(List.of("9555e8555c62dcfd", "9555e8555c62dcfe", "x"));
            if (parameter.name().contains("seconds")) return oneOf(List.of("0", "9000000000000"));
            if (parameter.name().endsWith("bound")) return Integer.toString(random.nextInt(-3, 9));
            return parameter.type().equals("double")
                    ? oneOf(List.of("0", "1.5", "-2", "inf"))
                    : super.value(command, parameter);
        }
    }
}
