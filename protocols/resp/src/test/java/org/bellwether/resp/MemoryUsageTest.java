package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class MemoryUsageTest {
    private static final int LARGE_BYTES = 1 << 20;
    private static final int BATCH = 500;

    /// @param copies how often the collection stores each element
    @ParameterizedTest
    @CsvSource({"RPUSH, 20000, 100, 1", "RPUSH, 500, 5000, 1", "RPUSH, 50, 1000, 1",
            "RPUSH, 2000, 1000, 1", "SADD, 20000, 100, 1",
            "ZADD, 10000, 100, 2"})
    void oneLargeElementCountsOnce_andNotAfterItsRemoval(String command, int count, int bytes,
            int copies) throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            long small = (long) count * bytes * copies;
            add(client, command, Stream.of("x".repeat(LARGE_BYTES)));
            for (int from = 0; from < count; from += BATCH) {
                add(client, command, IntStream.range(from, Math.min(count, from + BATCH))
                        .mapToObj(i -> ("%0" + bytes + "d").formatted(i)));
            }
            assertAbout(small + (long) LARGE_BYTES * copies, client);
            if (command.equals("RPUSH"))
                client.call("LPOP", "key");
            else
                client.call(command.charAt(0) + "REM", "key", "x".repeat(LARGE_BYTES));
            assertAbout(small, client);
        }
    }

    private static void add(RespClient client, String command, Stream<String> elements)
            throws IOException {
        client.call(Stream.concat(Stream.of(command, "key"),
                elements.flatMap(
                        each -> command.equals("ZADD") ? Stream.of("1", each) : Stream.of(each)))
                .toArray(String[]::new));
    }

    private static void assertAbout(long bytes, RespClient client) throws IOException {
        long usage = Long.parseLong(String.valueOf(client.say("MEMORY USAGE key")));
        assertTrue(usage > bytes / 2 && usage < bytes * 2, usage + " instead of " + bytes);
    }
}
