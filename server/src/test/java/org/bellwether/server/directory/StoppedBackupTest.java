package org.bellwether.server.directory;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class StoppedBackupTest {
    /// Receives a backup that never comes.
    static void main(String[] arguments) throws IOException {
        BackupFile.receive(new InputStream() {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return read();
            }

            @Override
            public int read() throws IOException {
                System.out.println("receiving");
                return System.in.read();
            }
        }, Path.of(arguments[0]), _ -> {});
    }

    @Test
    void sigtermLeavesNoPartialFile(@TempDir Path dir) throws Exception {
        var command = new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-cp",
                System.getProperty("java.class.path"), getClass().getName(), dir + "/backup")
                .start();
        assertEquals("receiving", command.inputReader().readLine());

        // The handle leaves the standard input open.
        command.toHandle().destroy();

        assertEquals(143, command.waitFor());
        assertArrayEquals(new String[0], dir.toFile().list());
    }
}
