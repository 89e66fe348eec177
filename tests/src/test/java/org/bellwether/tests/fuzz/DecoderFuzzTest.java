package org.bellwether.tests.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.daemon.serve.OptionsFileTarget;
import org.bellwether.fields.RemoteReplyTarget;
import org.bellwether.fields.RemoteRequestTarget;
import org.bellwether.frontend.security.SecuritySettingsTarget;
import org.bellwether.http.HttpRequestTarget;
import org.bellwether.log.LogRecordTarget;
import org.bellwether.log.LogRecoveryTarget;
import org.bellwether.redis.dump.RdbFileTarget;
import org.bellwether.resp.RedisRequestTarget;
import org.bellwether.storage.TableFormatTarget;
import org.bellwether.transport.PeerFrameTarget;
import org.bellwether.transport.SnapshotHeadTarget;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every decoder of bytes from a socket or a file gives a result or its documented error.
class DecoderFuzzTest {
    private static final long SEED = Long.getLong("bellwether.fuzz.seed", 1);
    private static final int QUICK_INPUTS = 2_000;
    private static final int LONG_INPUTS = Integer.getInteger("bellwether.decoders.inputs",
            10_000_000);
    private static final int LONG_SECONDS = Integer.getInteger("bellwether.decoders.seconds", 120);
    private static final Path FAILED_INPUTS = Path.of("src/test/resources/fuzz/failed-inputs.txt");

    static Stream<Named<FuzzTarget>> targets() {
        return Stream.<FuzzTarget>of(new RedisRequestTarget(), new HttpRequestTarget(),
                new LogRecordTarget(), new LogRecoveryTarget(), new TableFormatTarget(),
                new SnapshotHeadTarget(), new PeerFrameTarget(), new OptionsFileTarget(),
                new SecuritySettingsTarget(), new RdbFileTarget(), new RemoteRequestTarget(),
                new RemoteReplyTarget())
                .map(target -> Named.of(target.getClass().getSimpleName(), target));
    }

    static List<String> failedInputs() throws IOException {
        return Files.readAllLines(FAILED_INPUTS).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#")).toList();
    }

    @ParameterizedTest
    @MethodSource("targets")
    void changedInputsAreDecodedOrRefused(FuzzTarget target) throws Exception {
        System.out.println(new Fuzzer(target).run(SEED, QUICK_INPUTS, Duration.ofMinutes(10)));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("failedInputs")
    void inputsThatOnceFailedAreDecodedOrRefused(String line) throws Exception {
        var nameAndInput = line.split(" ", -1);
        var target = targets().filter(each -> each.getName().equals(nameAndInput[0])).findFirst()
                .orElseThrow().getPayload();
        new Fuzzer(target).replay(Base64.getDecoder().decode(nameAndInput[1]));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("targets")
    void millionsOfInputsFitIntoAHeapOf64Megabytes(FuzzTarget target) throws Exception {
        var process = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx64m",
                "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED", "-cp",
                System.getProperty("java.class.path"), Fuzzer.class.getName(),
                target.getClass().getName(), Long.toString(SEED), Integer.toString(LONG_INPUTS),
                Integer.toString(LONG_SECONDS)).redirectErrorStream(true).start();
        try {
            var output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, process.waitFor(), "seed " + SEED + ": " + output);
            System.out.print(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
