package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bellwether.frontend.SlowTables;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads keys from a slow disk while another client writes all of them atomically.
@Timeout(120)
class SlowTablesTest {
    private static final int READS = 2_000;

    /// Reads repeatedly while `a`, `b` and `c` are set to the next number.
    private interface Reader {
        void read(RespClient client) throws Exception;
    }

    private static void whileWriting(Path dir, String reads, Reader reader) throws Exception {
        var done = new AtomicBoolean();
        try (var node = RealNode.with().logIn(dir).tables(new SlowTables(20261222)).start();
                var client = node.connect();
                var writer = node.connect()) {
            assertEquals("+OK", writer.say("MSET a 0 b 0 c 0"));
            var writing = CompletableFuture.runAsync(() -> {
                try {
                    for (int i = 1; !done.get(); i++)
                        writer.say("MSET a " + i + " b " + i + " c " + i);
                } catch (Exception broken) {
                    throw new AssertionError(broken);
                }
            });
            try {
                assertEquals("+OK", client.say("CLIENT READS " + reads));
                for (int i = 0; i < READS; i++)
                    reader.read(client);
            } finally {
                done.set(true);
                writing.join();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"LINEARIZABLE", "LOCAL"})
    void mgetReturnsOneConsistentState(String reads, @TempDir Path dir) throws Exception {
        whileWriting(dir, reads, client -> {
            var values = (List<?>) client.say("MGET a b c");
            assertEquals(1, values.stream().distinct().count(), values::toString);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"LINEARIZABLE", "LOCAL"})
    void pipelinedReadsNeverGoBackInTime(String reads, @TempDir Path dir)
            throws Exception {
        whileWriting(dir, reads, client -> {
            client.raw("GET a\r\nMGET b c\r\nGET b\r\nGET c\r\n");
            long a = number(client.read());
            long both = number(((List<?>) client.read()).getFirst());
            long b = number(client.read());
            long c = number(client.read());
            assertTrue(a <= both && both <= b && b <= c,
                    a + ", then " + both + ", " + b + " and " + c);
        });
    }

    private static long number(Object reply) {
        return Long.parseLong((String) reply);
    }
}
