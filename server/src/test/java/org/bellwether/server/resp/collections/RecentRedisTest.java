package org.bellwether.server.resp.collections;

import org.bellwether.server.resp.collections.DocumentedCommand.Parameter;
import java.util.List;
import java.util.Set;
import org.bellwether.request.RulesVersion;
import org.bellwether.server.resp.RealRedis;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/// Compares the commands and options that are newer than Redis 7.0 with Redis 8.8.
@Tag("long")
@EnabledIf(value = "org.bellwether.server.resp.RealRedis#hasVersion8",
        disabledReason = "BELLWETHER_REDIS_8 does not name a redis-server 8.8")
class RecentRedisTest {
    @Nested
    class Streams extends StreamDifferentialTest {
        @Override
        String program() {
            return RealRedis.version8();
        }

        @Override
        int rulesVersion() {
            return RulesVersion.NEWEST;
        }

        @Override
        boolean includes(DocumentedCommand command) {
            return super.includes(command) && !command.name().equals("xidmprecord");
        }

        @Override
        Set<String> newerFields() {
            return Set.of("idmp-duration", "idmp-maxsize", "pids-tracked", "iids-tracked", "iids-added",
                    "iids-duplicates", "nacked-count");
        }
    }

    @Nested
    class Strings extends StringDifferentialTest {
        @Override
        boolean includes(DocumentedCommand command) {
            return List.of("increx", "digest", "msetex", "delex", "substr").contains(command.name());
        }

        @Override
        List<String> setUp() {
            return List.of("SET k1 " + random.nextInt(9), "SET k2 hello", "RPUSH k3 a");
        }

        @Override
        String value(String command, Parameter parameter) {
            if (parameter.name().endsWith("digest")) return oneOf(List.of("9555e8555c62dcfd", "9555e8555c62dcfe", "x"));
            if (parameter.name().contains("seconds")) return oneOf(List.of("0", "9000000000000"));
            return parameter.type().equals("double") ? oneOf(List.of("0", "1.5", "-2", "inf")) : super.value(command, parameter);
        }

        @Override
        String program() {
            return RealRedis.version8();
        }
    }

    @Nested
    class Bitmaps extends BitmapDifferentialTest {
        @Override
        String program() {
            return RealRedis.version8();
        }
    }

    @Nested
    class SortedSets extends SortedSetDifferentialTest {
        @Override
        String program() {
            return RealRedis.version8();
        }
    }

    @Nested
    class HashesAndSets extends HashAndSetDifferentialTest {
        @Override
        String program() {
            return RealRedis.version8();
        }
    }
}
