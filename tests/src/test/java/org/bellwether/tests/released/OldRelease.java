package org.bellwether.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.BellProgram;

/// The releases so far.
enum OldRelease {
    FIRST("0092221"), V0_1_0("26c71001"), V0_2_0("c2066d35"), V0_3_0("a32d54d2"), V0_4_0(
            "41e19766"), V0_5_0("6840b063"), V0_6_0("9943e6e6"),
    /// The latest.
    V0_7_0("8f4cea5f7");

    final String commit;

    OldRelease(String commit) {
        this.commit = commit;
    }

    boolean isAtLeast(OldRelease other) {
        return compareTo(other) >= 0;
    }

    /// Returns the path of the release's jar. The first call on a machine builds it from the history
    /// of this repository, which takes minutes.
    String jar() {
        try {
            var script = new ProcessBuilder("../.ci/released-jar", commit).redirectErrorStream(true)
                    .start();
            var output = new String(script.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, script.onExit().join().exitValue(), output);
            return output.lines().toList().getLast();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    BellProcess start(String... args) {
        return BellProcess.startAs(List.of(BellProgram.JAVA, "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC", "-Xmx256m", "-Dbellwether.password.rounds=1000",
                "--enable-native-access=ALL-UNNAMED", "-jar", jar()), args);
    }
}
