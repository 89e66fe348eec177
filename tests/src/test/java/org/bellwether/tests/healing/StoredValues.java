package org.bellwether.tests.healing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;

/// Values beside the queue. They cannot be compressed, and no client reads them until the end. Most
/// are copies, and only their ends are read, because TLS is slow in the JVM of the tests.
record StoredValues(long bytes) {
    private static final int VALUE_BYTES = 32 << 10;
    private static final int END_BYTES = 64;
    /// They fill several segments of the log, in which a copy takes little space.
    private static final int ORIGINALS = 384;
    private static final int PIPELINED = 32;

    void write(Jedis redis) {
        for (int number = 0; number < ORIGINALS; number++)
            redis.set(key(number), value(number));
        for (int first = ORIGINALS; first < bytes / VALUE_BYTES; first += PIPELINED) {
            var pipeline = redis.pipelined();
            var replies = IntStream.range(first, first + PIPELINED)
                    .mapToObj(number -> pipeline.copy(key(number % ORIGINALS), key(number), true))
                    .toList();
            pipeline.sync();
            replies.forEach(reply -> assertTrue(reply.get()));
        }
    }

    void expectIn(Jedis redis) {
        var ends = IntStream.range(0, ORIGINALS).mapToObj(StoredValues::value)
                .map(value -> Arrays.copyOfRange(value, VALUE_BYTES - END_BYTES, VALUE_BYTES))
                .toList();
        for (int first = 0; first < bytes / VALUE_BYTES; first += PIPELINED) {
            var pipeline = redis.pipelined();
            var replies = IntStream.range(first, first + PIPELINED)
                    .mapToObj(number -> pipeline.getrange(key(number), -END_BYTES, -1)).toList();
            pipeline.sync();
            for (int i = 0; i < PIPELINED; i++)
                assertArrayEquals(ends.get((first + i) % ORIGINALS), replies.get(i).get());
        }
    }

    private static byte[] key(int number) {
        return "value:%07d".formatted(number).getBytes(UTF_8);
    }

    private static byte[] value(int number) {
        var value = new byte[VALUE_BYTES];
        new Random(number).nextBytes(value);
        return value;
    }
}
