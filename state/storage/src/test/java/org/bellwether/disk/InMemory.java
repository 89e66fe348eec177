package org.bellwether.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/// Creates the temporary directories of tests in memory, if the machine has room there. Each node
/// writes 64 MiB at its start and syncs every write, so on a disk all tests would wait for each
/// other. `-Dtests.tmpdir` names another place. Tests of the disk itself use [OnDisk].
public final class InMemory implements TempDirFactory {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final long FREE_BYTES_MIN = 8L << 30;

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
            throws IOException {
        var usual = isUsable() ? MEMORY.toString() : System.getProperty("java.io.tmpdir");
        return Files.createTempDirectory(Path.of(System.getProperty("tests.tmpdir", usual)),
                "junit-");
    }

    /// Some tests run programs from their directory.
    private static boolean isUsable() throws IOException {
        return Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= FREE_BYTES_MIN
                && Files.readAllLines(Path.of("/proc/mounts")).stream()
                        .noneMatch(line -> line.contains(" " + MEMORY + " ")
                                && line.contains("noexec"));
    }
}
