package org.bellwether.tests.healing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.bellwether.tests.harness.BellProcess;

/// An ext4 file system in an image, which another program fills. Mounting it needs root.
final class Volume implements AutoCloseable {
    private static final int MEBIBYTES = 900;
    private static final int INODES = 1_024;

    private final Path dir;
    private final Path fillers;

    enum Shortage {
        BYTES, INODES
    }

    Volume(Path dir) throws IOException {
        this.dir = Files.createDirectory(dir);
        this.fillers = dir.resolve("lost+found");
        var image = dir + ".img";
        run("mkfs.ext4", "-q", "-m", "0", "-N", String.valueOf(INODES), image, MEBIBYTES + "m");
        run("mount", "-o", "loop", image, dir.toString());
    }

    private static void run(String... command) {
        try (var program = BellProcess.startAs(List.of("env"), command)) {
            assertEquals(0, program.awaitExit(), program::text);
        }
    }

    /// Takes all that is left. A later call takes what the node has freed since.
    void fill(Shortage shortage) {
        try {
            if (shortage == Shortage.BYTES) {
                fillBytes();
            } else {
                for (int i = 0; i < INODES; i++)
                    Files.createTempFile(fillers, "filler", "");
            }
        } catch (IOException failed) {
            var reason = failed instanceof FileSystemException named
                    ? named.getReason()
                    : failed.getMessage();
            if (!"No space left on device".equals(reason)) throw new UncheckedIOException(failed);
        }
    }

    private void fillBytes() throws IOException {
        var zeros = ByteBuffer.allocate(1 << 20);
        try (var out = FileChannel.open(fillers.resolve("filler"), StandardOpenOption.CREATE,
                StandardOpenOption.APPEND)) {
            for (int i = 0; i < MEBIBYTES; i++)
                out.write(zeros.rewind());
        }
    }

    void free() throws IOException {
        for (var filler : FileKind.allIn(fillers))
            Files.delete(filler);
    }

    @Override
    public void close() {
        run("umount", "--lazy", dir.toString());
    }
}
