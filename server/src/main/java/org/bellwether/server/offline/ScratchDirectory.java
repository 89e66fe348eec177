package org.bellwether.server.offline;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.regex.Pattern;
import org.bellwether.disk.Directories;

/// A temporary directory for the data of a command, which only its owner can read. It is deleted when
/// it is closed, or when a signal ends the process. After `SIGKILL` or a power loss, the next command
/// that uses the same place deletes it; a running command holds a lock.
public final class ScratchDirectory implements AutoCloseable {
    private static final String LOCK = "lock";
    /// A younger directory without a lock may be in use: by a command that is about to take its lock,
    /// or by an earlier release.
    private static final Duration UNLOCKED_AGE_MAX = Duration.ofDays(1);

    private final Path root;
    private final FileChannel lock;
    private final Path path;
    private final Thread atExit;

    /// @param prefix of the directory's name
    public ScratchDirectory(Path parent, String prefix) throws IOException {
        var created = Files.createTempDirectory(parent, prefix);
        this.root = created;
        try {
            this.path = Files.createDirectory(root.resolve("files"));
            // Other commands must find the file only when it is locked.
            var unlocked = root.resolve(LOCK + ".new");
            this.lock = FileChannel.open(unlocked, CREATE_NEW, WRITE);
            lock.lock();
            Files.move(unlocked, root.resolve(LOCK));
        } catch (IOException failed) {
            Directories.deleteIfPossible(root);
            throw failed;
        }
        this.atExit = new Thread(() -> Directories.deleteIfPossible(created), "scratch");
        Runtime.getRuntime().addShutdownHook(atExit);
        deleteLeftovers(parent, prefix);
    }

    /// Returns a directory beside the output of a command, so that the node's own stays unchanged.
    static ScratchDirectory beside(Path output) throws IOException {
        var whole = output.toAbsolutePath();
        return new ScratchDirectory(Objects.requireNonNull(whole.getParent()),
                whole.getFileName() + ".work-");
    }

    private void deleteLeftovers(Path parent, String prefix) {
        var name = Pattern.compile(Pattern.quote(prefix) + "[0-9]+").asMatchPredicate();
        // Null if the parent cannot be listed.
        var found = parent.toFile().list((_, each) -> name.test(each));
        for (var each : found == null ? new String[0] : found) {
            var other = parent.resolve(each);
            // Closing a second channel of the own lock would release it.
            if (!other.equals(root) && isLeftover(other)) Directories.deleteIfPossible(other);
        }
    }

    /// Another user could replace a part of its directory by a link while that is deleted.
    private boolean isLeftover(Path other) {
        try {
            if (!Files.isDirectory(other, NOFOLLOW_LINKS)
                    || !Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(root)))
                return false;
            try (var channel = FileChannel.open(other.resolve(LOCK), WRITE)) {
                return channel.tryLock() != null;
            } catch (NoSuchFileException unlocked) {
                return Files.getLastModifiedTime(other).toInstant()
                        .isBefore(Instant.now().minus(UNLOCKED_AGE_MAX));
            }
        } catch (IOException | OverlappingFileLockException goneOrOfThisProcess) {
            return false;
        }
    }

    /// Returns a directory that is empty at first.
    public Path path() {
        return path;
    }

    @Override
    public void close() {
        try (lock) {
            Directories.deleteIfPossible(root);
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IOException | IllegalStateException exiting) {
            // The lock ends with the process, whose hook may be running already.
        }
    }
}
