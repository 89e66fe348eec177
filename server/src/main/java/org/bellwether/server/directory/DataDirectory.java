package org.bellwether.server.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.DuplicateNodeException;
import org.bellwether.api.NodeId;
import org.bellwether.api.RemovedException;
import org.bellwether.disk.Directories;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.Identity;
import org.bellwether.log.SegmentedLog;
import org.bellwether.server.config.StartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The layout of a node's data directory: the log in a directory of its own, and small files for
/// operators beside it.
public final class DataDirectory {
    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);
    public static final String LOG = "log";
    /// The log that a recovery has put aside.
    public static final String OLD_LOG = "log.before-recovery";
    private static final String PID = "node.pid";
    static final String REMOVED = "removed";
    private static final Pattern ID = Pattern
            .compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final String RESTORING = "restoring";
    private static final String DUPLICATE = "duplicate";
    private static final String COPY = "copy";

    private DataDirectory() {}

    /// Whether the data directory has no log directory. Changes nothing.
    ///
    /// @throws StartException if access is denied
    static boolean hasNoLog(Path dir) throws StartException {
        try {
            Files.readAttributes(dir.resolve(LOG), BasicFileAttributes.class);
            return false;
        } catch (NoSuchFileException missing) {
            return true;
        } catch (IOException refused) {
            throw new StartException("cannot read " + dir + ": " + refused.getMessage(),
                    refused);
        }
    }

    /// Returns the data directory of a running node that contains this directory, on the same file
    /// system; null if there is none. The directory need not exist yet. It may block.
    public static @Nullable Path enclosing(Path inner) {
        try {
            var existing = inner.toAbsolutePath();
            while (Files.notExists(existing) && existing.getParent() != null)
                existing = existing.getParent();
            var real = existing.toRealPath();
            for (var dir = real; dir != null; dir = dir.getParent()) {
                if (Files.exists(dir.resolve(PID)) && Files.isDirectory(dir.resolve(LOG)))
                    return Files.getFileStore(dir).equals(Files.getFileStore(real)) ? dir : null;
            }
            return null;
        } catch (IOException unreadable) {
            return null;
        }
    }

    /// Locks the log directory for this process.
    public static DirectoryDisk open(Path dir) throws StartException {
        try {
            return new DirectoryDisk(dir.resolve(LOG));
        } catch (IOException refused) {
            throw new StartException(String.valueOf(refused.getMessage()), refused);
        }
    }

    /// Warns if opening the log truncated an unreadable tail. No write in it was acknowledged,
    /// unless the disk lost synced data or the file was changed.
    ///
    /// @param opened the log in that directory
    public static void warnAboutTornTail(DirectoryDisk disk, SegmentedLog opened) {
        var torn = opened.tornTail();
        if (torn == null) return;
        log.warn("log {}: truncated an unreadable tail ({}). This is normal after a power failure;"
                + " otherwise check the disk", disk, torn);
    }

    /// Whether a restore into this directory was interrupted.
    public static boolean isRestoreUnfinished(Path dir) {
        return Files.exists(dir.resolve(RESTORING));
    }

    /// Whether a recovery was interrupted in its last step, if the directory has no log. Only another
    /// recovery can complete it.
    static boolean isRecoveryUnfinished(Path dir) {
        return Files.exists(dir.resolve(OLD_LOG)) && Files.exists(dir.resolve(Tables.DIRECTORY));
    }

    /// Marks the tables as those of an incomplete restore.
    public static void markRestore(Path dir) throws IOException {
        Directories.create(dir);
        Files.writeString(dir.resolve(RESTORING),
                "a restore was begun; given again, it begins anew\n");
        Directories.sync(dir);
    }

    public static void unmarkRestore(Path dir) throws IOException {
        Files.deleteIfExists(dir.resolve(RESTORING));
        Directories.sync(dir);
    }

    /// Unlocks the directory.
    public static void close(DirectoryDisk disk) {
        try {
            disk.close();
        } catch (IOException broken) {
            throw new UncheckedIOException("cannot release " + disk, broken);
        }
    }

    /// Writes the ID of this process, once it has locked the directory. A full disk does not stop the start.
    static void writePid(Path dir) {
        try {
            Files.writeString(dir.resolve(PID), ProcessHandle.current().pid() + "\n");
        } catch (IOException broken) {
            log.warn("cannot write {}: {}", dir.resolve(PID), broken.getMessage());
        }
    }

    /// Notes that this node was removed from its cluster. Its log may never contain that, because a
    /// removed node receives no more entries.
    public static void writeRemoved(Path dir, RemovedException why) throws IOException {
        // A part of the note would hide the successor, and let `--rejoin` delete the data.
        AtomicFile.replace(dir.resolve(REMOVED), (why.getMessage() + "\n").getBytes(ISO_8859_1));
    }

    /// Returns the removal that the directory has a note about; null if there is none. A note about another node does not
    /// count: the directory was reused. A note without a node ID counts for the node in the directory. A second ID is that of the
    /// cluster's successor.
    static @Nullable RemovedException readRemoved(Path dir, NodeId node) throws IOException {
        try {
            var named = ID.matcher(Files.readString(dir.resolve(REMOVED), ISO_8859_1));
            if (!named.find()) return new RemovedException(node);
            if (!named.group().equals(node.toString())) return null;
            return named.find()
                    ? new RemovedException(node, ClusterId.parse(named.group()))
                    : new RemovedException(node);
        } catch (NoSuchFileException missing) {
            return null;
        }
    }

    /// Whether a note says that `bell recover` has replaced the node's cluster.
    ///
    /// @param node null if it is unknown; then a note about any node counts
    static boolean wasReplaced(Path dir, @Nullable Identity node) throws IOException {
        if (node != null) {
            var removal = readRemoved(dir, node.node());
            return removal != null && removal.successor() != null;
        }
        var note = dir.resolve(REMOVED);
        return Files.exists(note)
                && ID.matcher(Files.readString(note, ISO_8859_1)).results().count() > 1;
    }

    public static boolean wasRemoved(Path dir, NodeId node) throws IOException {
        return readRemoved(dir, node) != null;
    }

    /// Deletes the note about an earlier node. Called when the directory has a new node.
    public static void deleteRemovalNote(Path dir) {
        try {
            Files.deleteIfExists(dir.resolve(REMOVED));
        } catch (IOException ignored) {
            // Harmless, because the note names another node.
        }
    }

    /// Notes where another process runs as this node, so that the next start can ask there. A single
    /// node would serve until the other process finds it again.
    static void writeDuplicate(Path dir, DuplicateNodeException why) throws IOException {
        AtomicFile.replace(dir.resolve(DUPLICATE), (why.other() + "\n").getBytes(ISO_8859_1));
    }

    /// Returns null if there is no usable note.
    static @Nullable Address readDuplicate(Path dir) {
        try {
            return Address.parse(Files.readString(dir.resolve(DUPLICATE), ISO_8859_1).strip());
        } catch (IOException | IllegalArgumentException none) {
            return null;
        }
    }

    /// Called when the other process has ended.
    static void deleteDuplicate(Path dir) {
        try {
            Files.deleteIfExists(dir.resolve(DUPLICATE));
        } catch (IOException ignored) {
            // The next start asks there in vain.
        }
    }

    /// Notes that the original of this directory was found running, so this one is out of date.
    static void writeCopyNote(Path dir, Identity identity) {
        try {
            AtomicFile.replace(dir.resolve(COPY), copyText(identity).getBytes(ISO_8859_1));
        } catch (IOException broken) {
            log.warn("cannot record that {} is a copy: {}", dir, broken.toString());
        }
    }

    /// Returns null if there is no note, or if it is from before a recovery or a new join.
    static @Nullable Path findCopyNote(Path dir, Identity identity) {
        var note = dir.resolve(COPY);
        try {
            return Files.readString(note, ISO_8859_1).equals(copyText(identity)) ? note : null;
        } catch (IOException none) {
            return null;
        }
    }

    private static String copyText(Identity identity) {
        return "a copy of node " + identity.node() + " of cluster " + identity.cluster() + "\n";
    }

    static void deletePid(Path dir) {
        try {
            Files.deleteIfExists(dir.resolve(PID));
        } catch (IOException ignored) {
            // Harmless, because readers check whether the process is alive.
        }
    }
}
