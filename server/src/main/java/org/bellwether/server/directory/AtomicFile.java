package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.bellwether.disk.Directories;

/// Writes a file that gets its name only when it is complete and durable. Until then it has a
/// temporary name beside the target, unique to this writer, so two writers of the same file do not
/// disturb each other. The next writer deletes what a killed one has left; a running writer holds a
/// lock. Only the owner can read the file, because it contains keys and values.
public final class AtomicFile implements AutoCloseable {
    private static final String SUFFIX = ".part";
    /// Between the file's name and the suffix; files of earlier versions have nothing there.
    private static final Pattern UNIQUE_PART = Pattern
            .compile("(\\.\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12})?");

    private final Path directory;
    private final Path file;
    private final Path temporary;
    private final FileChannel channel;

    private AtomicFile(Path directory, Path file, Path part, FileChannel channel) {
        this.directory = directory;
        this.file = file;
        this.temporary = part;
        this.channel = channel;
    }

    public static AtomicFile create(Path file) throws IOException {
        var whole = file.toAbsolutePath();
        var directory = Objects.requireNonNull(whole.getParent(), "a file is in a directory");
        removeLeftovers(directory, whole);
        var part = whole.resolveSibling(whole.getFileName() + "." + UUID.randomUUID() + SUFFIX);
        var channel = FileChannel.open(part, Set.of(StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE, StandardOpenOption.READ), Directories.forNewFile(part));
        channel.lock();
        return new AtomicFile(directory, whole, part, channel);
    }

    /// For the output of a command, which leaves nothing if a signal stops it. Its next run may write
    /// to another name. A node must not use this, because the JVM keeps each name until it exits.
    public static AtomicFile createOutput(Path file) throws IOException {
        var output = create(file);
        output.temporary.toFile().deleteOnExit();
        return output;
    }

    /// Replaces a small file. After a crash it has either the old or the new content.
    public static void replace(Path file, byte[] content) throws IOException {
        try (var fresh = create(file)) {
            var left = ByteBuffer.wrap(content);
            while (left.hasRemaining())
                fresh.channel().write(left);
            fresh.commit(true);
        }
    }

    private static void removeLeftovers(Path directory, Path file) throws IOException {
        try (var all = Files.list(directory)) {
            for (var each : all.toList()) {
                if (isTemporaryOf(file.getFileName().toString(), each.getFileName().toString())
                        && !isLocked(each))
                    Files.deleteIfExists(each);
            }
        }
    }

    /// Files of other programs may end with the same suffix.
    private static boolean isTemporaryOf(String file, String name) {
        return name.length() >= file.length() + SUFFIX.length() && name.startsWith(file)
                && name.endsWith(SUFFIX) && UNIQUE_PART.matcher(
                        name.substring(file.length(), name.length() - SUFFIX.length())).matches();
    }

    private static boolean isLocked(Path part) throws IOException {
        try (var other = FileChannel.open(part, StandardOpenOption.WRITE)) {
            return other.tryLock() == null;
        } catch (OverlappingFileLockException ofThisProcess) {
            return true;
        }
    }

    /// The temporary path.
    public Path path() {
        return temporary;
    }

    public FileChannel channel() {
        return channel;
    }

    /// Makes the file durable and gives it its name.
    ///
    /// @param replaces whether an existing file of that name may be replaced
    /// @throws IOException if the file cannot be made durable, or exists and may not be replaced
    public void commit(boolean replaces) throws IOException {
        channel.force(true);
        if (!replaces && Files.exists(file)) throw new IOException(file + " is there already");
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        try {
            Directories.sync(directory);
        } catch (IOException failed) {
            if (!replaces) Files.deleteIfExists(file);
            throw failed;
        }
    }

    /// Deletes the file if it was not committed.
    @Override
    public void close() throws IOException {
        try {
            Files.deleteIfExists(temporary);
        } finally {
            channel.close();
        }
    }
}
