package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.bellwether.disk.Directories;

/// A temporary directory beside the output of a command, so that the node's own stays unchanged.
/// It is deleted when it is closed, or when a signal ends the process.
final class ScratchDirectory implements AutoCloseable {
    private final Path path;
    private final Thread atExit;

    ScratchDirectory(Path output) throws IOException {
        var whole = output.toAbsolutePath();
        var created = Files.createTempDirectory(Objects.requireNonNull(whole.getParent()),
                whole.getFileName() + ".work-");
        this.path = created;
        this.atExit = new Thread(() -> Directories.deleteIfPossible(created), "scratch");
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        Directories.deleteIfPossible(path);
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException exiting) {
            // The hook runs already.
        }
    }
}
