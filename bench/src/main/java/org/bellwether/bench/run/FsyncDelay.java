package org.bellwether.bench.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/// Makes the disk of a program slower, through a library that is compiled from `fsync-delay.c`.
final class FsyncDelay {
    private final Path library;
    private final Path delayFile;

    FsyncDelay(Launcher launcher, Duration delay) {
        this.library = launcher.compile("fsync-delay", "-shared", "-fPIC");
        this.delayFile = library.resolveSibling("delay");
        set(delay);
    }

    /// Returns the words to put before a command.
    List<String> prefix() {
        return List.of("env", "LD_PRELOAD=" + library, "FSYNC_DELAY_FILE=" + delayFile);
    }

    /// Also affects the programs that are running.
    void set(Duration delay) {
        var micros = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder())
                .putInt(Math.toIntExact(delay.toNanos() / 1_000));
        try {
            // The default options would truncate the file, which crashes a program that maps it.
            Files.write(delayFile, micros.array(), StandardOpenOption.CREATE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
