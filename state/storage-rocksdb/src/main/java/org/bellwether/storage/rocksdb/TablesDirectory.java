package org.bellwether.storage.rocksdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.bellwether.disk.Directories;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.disk.Disk.DiskFullException;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.DropMark;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.StorageFullException;
import org.jspecify.annotations.Nullable;

/// The directory of the tables. It contains databases `state-N`, and a file `active` with the number of the current one.
/// Other databases were being restored, or had been replaced, when the process ended; they are deleted at the next
/// start.
///
/// The number 0 stands for the empty state before the first flush.
final class TablesDirectory implements AutoCloseable {
    static final int VERSION = 1;

    /// A state with this directory is still being built, or is a placeholder.
    static final String PARTS = "parts";
    private static final String ACTIVE = "active";
    private static final String CRC = "crc32c ";
    private static final int ACTIVE_BYTES_MAX = 512;
    /// Space that RocksDB needs to open a database: it writes some small files.
    private static final String RESERVE = "reserve";
    private static final int RESERVE_BYTES = 2 << 20;
    private static final Pattern STATE = Pattern.compile("state-(\\d{20})");
    private static final Pattern CONTENT = Pattern.compile(
            "bellwether tables\nversion (\\d{1,9})\n(?:active (\\d{1,18})\n)?(?s:.*)");

    private final Path directory;
    private final DirectoryDisk disk;
    private volatile long active;
    private volatile boolean isActiveCorrupt;
    private long newest;

    /// Locks the directory.
    ///
    /// @throws StorageException if the directory is in use, corrupt or of an unknown format version
    TablesDirectory(Path directory) {
        this(directory, false);
    }

    /// Locks a directory whose tables cannot be used. No state is current until one is activated.
    static TablesDirectory corrupt(Path directory) {
        return new TablesDirectory(directory, true);
    }

    private TablesDirectory(Path directory, boolean isCorrupt) {
        try {
            this.disk = new DirectoryDisk(directory);
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot open the stored data", failed);
        }
        this.directory = disk.path();
        try {
            var states = states();
            newest = states.isEmpty() ? 0 : states.getLast();
            if (!isCorrupt) readActive(states);
        } catch (IOException failed) {
            close();
            throw RocksFailures.translate("cannot open " + directory, failed);
        } catch (StorageException refused) {
            close();
            throw refused;
        }
    }

    private void readActive(List<Long> states) throws IOException {
        if (!Files.exists(directory.resolve(ACTIVE))) {
            if (!states.isEmpty()) {
                throw new CorruptStorageException(
                        directory + " has stored data, but no file '" + ACTIVE
                                + "' to say which copy is current");
            }
            disk.deleteUnfinished(ACTIVE);
            activate(0);
            return;
        }
        // The last process may have ended right after its rename. The log relies on the active state.
        disk.syncNames();
        active = parse(Files.readAllBytes(directory.resolve(ACTIVE)));
        if (active != 0 && !states.contains(active)) {
            throw new CorruptStorageException(
                    "the stored data in " + state(active) + " is missing");
        }
    }

    private long parse(byte[] bytes) {
        var text = new String(bytes, US_ASCII);
        var parts = CONTENT.matcher(text);
        // Checked first: the version in a corrupt file means nothing.
        if (bytes.length > ACTIVE_BYTES_MAX || !parts.matches() || !hasValidChecksum(text)) {
            throw corruptActive();
        }
        if (Integer.parseInt(parts.group(1)) != VERSION) {
            throw new StorageException("the stored data in " + directory + " has format version "
                    + parts.group(1) + "; this binary reads version " + VERSION);
        }
        if (parts.group(2) == null || !text.equals(content(Long.parseLong(parts.group(2))))) {
            throw corruptActive();
        }
        return Long.parseLong(parts.group(2));
    }

    private CorruptStorageException corruptActive() {
        return new CorruptStorageException("file '" + ACTIVE + "' in " + directory + " is corrupt");
    }

    /// Whether the last line is the checksum of the lines above it. A format version without such a line is accepted.
    private static boolean hasValidChecksum(String text) {
        int at = text.lastIndexOf(CRC);
        return at < 0 || text.substring(at).equals(crcLine(text.substring(0, at)));
    }

    private static String content(long number) {
        var text = "bellwether tables\nversion " + VERSION + "\nactive " + number + "\n";
        return text + crcLine(text);
    }

    private static String crcLine(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(US_ASCII));
        return CRC + "%08x\n".formatted(crc.getValue());
    }

    Path path() {
        return directory;
    }

    DirectoryDisk disk() {
        return disk;
    }

    long active() {
        return active;
    }

    Path state(long number) {
        return directory.resolve("state-%020d".formatted(number));
    }

    /// Returns the size of a state's files.
    long bytesOf(long number) {
        var files = state(number).toFile().listFiles();
        return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    }

    /// Returns a number that was never used for a state.
    synchronized long nextNumber() {
        return ++newest;
    }

    /// Makes this state the current one, durably.
    ///
    /// @throws StorageFullException if the disk is full; the previous state stays the current one
    synchronized void activate(long number) {
        var content = ByteBuffer.wrap(content(number).getBytes(US_ASCII));
        try {
            disk.syncNames(); // The state must be durable under its name before the file names it.
            disk.replace(ACTIVE, file -> file.write(new ByteBuffer[]{content}, 0));
            if (number != 0) DropMark.delete(disk);
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot write " + directory.resolve(ACTIVE), failed);
        }
        active = number;
        isActiveCorrupt = false;
    }

    /// Makes the empty state the current one, so that all others can be deleted.
    synchronized void deactivate() {
        try {
            activate(0);
        } catch (StorageFullException full) {
            // The next start then misses the state, and also runs on a placeholder.
            active = 0;
        }
    }

    /// Called once the other states are deleted, which has freed the space for this.
    synchronized void markDropped() {
        deactivate();
        try {
            DropMark.write(disk);
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot write " + directory.resolve(DropMark.NAME),
                    failed);
        }
    }

    /// Returns why the file `active` is corrupt on the disk, or null. On any thread.
    synchronized @Nullable String verifyActive() throws IOException {
        var reason = FileVerifier.compare(directory.resolve(ACTIVE), content(active));
        isActiveCorrupt = reason != null;
        return reason;
    }

    /// Whether [#verifyActive] has found corruption, which [#activate] repairs.
    boolean isActiveCorrupt() {
        return isActiveCorrupt;
    }

    /// Reserves the space that the next start needs, so that a node can also start, and serve reads, on a full disk.
    /// Does nothing if it is reserved, or if there is no space.
    void reserve() {
        if (Files.exists(directory.resolve(RESERVE))) return;
        try {
            disk.replace(RESERVE, file -> file
                    .write(new ByteBuffer[]{ByteBuffer.allocate(RESERVE_BYTES)}, 0));
        } catch (DiskFullException full) {
            // The next flush tries again.
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot write " + directory.resolve(RESERVE), failed);
        }
    }

    /// @return false if no space was reserved
    boolean releaseReserve() {
        try {
            return Files.deleteIfExists(directory.resolve(RESERVE));
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot delete " + directory.resolve(RESERVE), failed);
        }
    }

    /// Deletes all states except the current one. Called at the start, when they are not in use.
    void removeLeftovers() {
        try {
            disk.deleteUnfinished(ACTIVE);
            disk.deleteUnfinished(RESERVE);
            for (long number : states()) {
                if (number != active) remove(number);
            }
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot clean up " + directory, failed);
        }
    }

    /// Deletes the states that were never complete, and returns the others. Any of those may be the
    /// last copy of the data.
    List<Long> removeUnfinished() {
        try {
            var complete = new ArrayList<Long>();
            for (long number : states()) {
                if (Files.exists(state(number).resolve(PARTS)))
                    remove(number);
                else
                    complete.add(number);
            }
            return complete;
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot clean up " + directory, failed);
        }
    }

    /// Creates the directory of a state that counts as unfinished, and returns its number.
    long createUnfinished() {
        long number = nextNumber();
        try {
            Files.createDirectories(state(number).resolve(PARTS));
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot create " + state(number), failed);
        }
        return number;
    }

    /// Deletes all files of a state that is not in use.
    void remove(long number) {
        if (number == active) throw new IllegalArgumentException("state " + number + " is active");
        try {
            Directories.delete(state(number));
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot remove " + state(number), failed);
        }
    }

    private List<Long> states() throws IOException {
        var states = new ArrayList<Long>();
        for (var each : disk.names()) {
            var name = STATE.matcher(each);
            if (name.matches()) states.add(Long.parseLong(name.group(1)));
        }
        return states;
    }

    /// Releases the lock of the directory.
    @Override
    public void close() {
        try {
            disk.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
