package org.bellwether.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SystemErrorTest {
    private static final Path FULL_DEVICE = Path.of("/dev/full");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temp;

    /// Prints whether the error of a full disk is recognized, and its text.
    static final class Child {
        static void main(String[] arguments) {
            var message = errorOfFullDisk();
            System.out.println(SystemError.isDiskFull(message) + " " + message);
        }
    }

    private static String errorOfFullDisk() {
        try {
            Files.write(FULL_DEVICE, new byte[1]);
            return "no error";
        } catch (IOException full) {
            return String.valueOf(full.getMessage());
        }
    }

    @Test
    @Tag("integration")
    void errorIsRecognizedInTheLanguageOfTheSystem() throws Exception {
        assumeTrue(Files.exists(FULL_DEVICE));
        assumeTrue(run(List.of("localedef", "-i", "de_DE", "-f", "UTF-8",
                temp.resolve("de_DE.UTF-8").toString())).exitValue() == 0, "no German locale");
        var child = run(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"),
                Child.class.getName()));
        var output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, child.exitValue(), output);
        assumeTrue(!output.contains("No space"), "the C library has no German texts");
        assertTrue(output.startsWith("true "), output);
    }

    private Process run(List<String> command) throws Exception {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("LOCPATH", temp.toString());
        builder.environment().put("LC_ALL", "de_DE.UTF-8");
        Process process;
        try {
            process = builder.start();
        } catch (IOException noSuchProgram) {
            assumeTrue(false, noSuchProgram.toString());
            throw noSuchProgram;
        }
        assertTrue(process.waitFor(50, TimeUnit.SECONDS));
        return process;
    }

    @Test
    void otherErrorsAreNotTakenForAFullDisk() {
        assertFalse(SystemError.isDiskFull("Input/output error"));
        assertFalse(SystemError.isDiskFull("Read-only file system"));
        assertFalse(SystemError.isDiskFull(null));
        assertTrue(SystemError.isDiskFull("Disk quota exceeded"));
        assertTrue(SystemError.isAnyOf(24, SystemError.TOO_MANY_FILES));
        assertTrue(SystemError.isAnyIn("accept(..) failed with error(-24): Too many open files",
                SystemError.TOO_MANY_FILES));
    }
}
