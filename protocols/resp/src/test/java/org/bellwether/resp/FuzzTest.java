package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.api.Address;
import org.bellwether.resp.protocol.Conversation;
import org.bellwether.testing.Await;
import org.bellwether.testing.SocketSetup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends nearly valid requests, made from those of real clients. [ParserFuzz] is a separate test, guided by coverage.
/// `-Dbellwether.fuzz.inputs=N` sets their number, `-Dbellwether.fuzz.seed=S` the seed.
@Timeout(600)
class FuzzTest {
    private static final int INPUTS = Integer.getInteger("bellwether.fuzz.inputs", 10_000);
    private static final long SEED = Long.getLong("bellwether.fuzz.seed", 1);
    /// Only some inputs are sent to a process, each on its own connection, because that takes longer.
    private static final int SENT_EVERY = 10;
    private static final int SENT_TO_DISK_EVERY = 20;
    private static final long GROWTH_BYTES_MAX = 4 << 20;

    /// There must be no exception either.
    @Test
    void parserResultDoesNotDependOnHowInputsAreSplit() {
        var random = new SplittableRandom(SEED);
        var mutator = new RequestMutator(random);
        for (int i = 0; i < INPUTS; i++) {
            var input = mutator.next();
            var whole = Conversation.of(input);
            var pieces = new Conversation();
            int piecesMax = 1 + random.nextInt(40);
            for (int at = 0; at < input.length() && !pieces.isRefused();) {
                int end = Math.min(input.length(), at + 1 + random.nextInt(piecesMax));
                pieces.say(input.substring(at, end));
                at = end;
            }
            assertEquals(whole, pieces.heard(), "seed " + SEED + ", input " + i);
        }
    }

    /// A well-behaved client must get its replies all the time.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("integration")
    void nodeWith64MegabytesSurvives(boolean whole, @TempDir Path dir) throws Exception {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx64m",
                "-XX:MaxDirectMemorySize=32m", "-XX:+ExitOnOutOfMemoryError",
                // The quick compiler is enough. A collection must leave no dead objects, because the test measures the heap.
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0",
                "--enable-native-access=ALL-UNNAMED", "-cp",
                System.getProperty("java.class.path"), FuzzedNode.class.getName()));
        command.addAll(1, SocketSetup.jvmFlags());
        if (whole) command.add(dir.resolve("node").toString());
        var process = new ProcessBuilder(command).redirectError(dir.resolve("log").toFile())
                .start();
        try (var out = process.inputReader(ISO_8859_1)) {
            var address = new Address("127.0.0.1", Integer.parseInt(out.readLine()));
            try (var wellBehaved = new RespClient(address)) {
                sendInputs(INPUTS / (whole ? SENT_TO_DISK_EVERY : SENT_EVERY), address, wellBehaved,
                        process, out);
            }
            assertTrue(process.isAlive());
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /// The second half of the inputs must not use more memory than the first.
    private static void sendInputs(int sent, Address address, RespClient wellBehaved,
            Process process,
            BufferedReader out) throws IOException {
        var mutator = new RequestMutator(new SplittableRandom(SEED));
        for (int i = 0; i < sent / 2; i++)
            sendInputs(address, wellBehaved, mutator.next(), i);
        long halfway = usedBytes(wellBehaved, process, out);
        for (int i = sent / 2; i < sent; i++)
            sendInputs(address, wellBehaved, mutator.next(), i);
        long used = usedBytes(wellBehaved, process, out);
        assertTrue(used - halfway <= GROWTH_BYTES_MAX,
                "seed " + SEED + ": " + used + " bytes of heap, and " + halfway + " halfway");
    }

    /// Deletes all keys first, and waits until all other clients are gone.
    private static long usedBytes(RespClient wellBehaved, Process process, BufferedReader out)
            throws IOException {
        assertEquals("+OK", wellBehaved.say("FLUSHALL"));
        Await.eagerly("connections to end", () -> {
            try {
                return wellBehaved.say("INFO clients").toString()
                        .contains("connected_clients:1\r\n");
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        });
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return Long.parseLong(out.readLine());
    }

    private static void sendInputs(Address address, RespClient wellBehaved, String input, int i)
            throws IOException {
        try (var own = new Socket(address.host(), address.port())) {
            own.getOutputStream().write(input.getBytes(ISO_8859_1));
            own.shutdownOutput();
            own.setSoTimeout((int) RealNode.HANG.toMillis());
            own.getInputStream().readAllBytes();
        } catch (IOException cut) {
            // The node has closed the connection with unread bytes, which causes a reset.
            assertTrue(String.valueOf(cut.getMessage()).matches(".*(reset|Broken pipe).*"),
                    () -> "seed " + SEED + ": " + cut);
        }
        assertEquals(List.of("+PONG", "+OK", "v" + i),
                List.of(wellBehaved.say("PING"), wellBehaved.say("SET wellBehaved v" + i),
                        wellBehaved.say("GET wellBehaved")),
                "seed " + SEED + ", input " + i);
    }
}
