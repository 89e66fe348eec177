package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.bellwether.disk.Directories;
import org.jspecify.annotations.Nullable;

/// The last step of a command that changes a node's directory. Everything was prepared under other
/// names and only has to be renamed. If a rename fails, the earlier ones are undone.
public final class Renames {
    private static final String REPLACED = ".replaced";

    private final Deque<Done> done = new ArrayDeque<>();

    /// @param replaced link to the file that was at `to`; null if there was none
    private record Done(Path from, Path to, @Nullable Path replaced) {}

    @FunctionalInterface
    public interface Sequence {
        void run(Renames renames) throws IOException;
    }

    private Renames() {}

    /// @throws IOException if a rename fails; everything is unchanged then, unless the message says
    ///                     otherwise
    public static void run(Sequence sequence) throws IOException {
        var renames = new Renames();
        try {
            sequence.run(renames);
        } catch (IOException | RuntimeException failed) {
            renames.undo(failed);
            throw failed;
        }
    }

    /// Renames durably. Replaces a file at `to`, but not a directory.
    public void rename(Path from, Path to) throws IOException {
        Path replaced = null;
        if (Files.isRegularFile(to)) {
            replaced = from.resolveSibling(from.getFileName() + REPLACED);
            Files.deleteIfExists(replaced);
            Directories.link(to, replaced);
        }
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        done.push(new Done(from, to, replaced));
        sync(from, to);
    }

    private void undo(Exception why) throws IOException {
        try {
            for (var last = done.poll(); last != null; last = done.poll()) {
                if (last.replaced() == null)
                    Files.move(last.to(), last.from(), StandardCopyOption.ATOMIC_MOVE);
                else
                    Files.move(last.replaced(), last.to(), StandardCopyOption.ATOMIC_MOVE);
                sync(last.from(), last.to());
            }
        } catch (IOException | RuntimeException stuck) {
            throw new IOException(why.getMessage() + ". That could not be undone ("
                    + stuck.getMessage() + "): run the command again to finish it", why);
        }
    }

    private static void sync(Path from, Path to) throws IOException {
        var source = Objects.requireNonNull(from.getParent());
        var target = Objects.requireNonNull(to.getParent());
        Directories.sync(target);
        if (!source.equals(target)) Directories.sync(source);
    }
}
