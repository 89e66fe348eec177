package org.bellwether.server.folder;

import java.nio.file.Path;
import org.bellwether.api.Address;
import org.bellwether.api.DuplicateNodeException;
import org.bellwether.api.LostEntriesException;
import org.bellwether.api.RemovedException;
import org.bellwether.log.DamagedLogException;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.storage.StorageDamagedException;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// Tells the operator what to do about a broken data folder. Advises to discard the folder only if
/// its content is damaged: on a single node that loses everything since the last backup.
public final class RecoveryAdvice {
    private static final String CHECK = "`bell check` finds out whether anything is corrupt";
    private static final String EMPTY_FOLDER = ", and join again with an empty data directory";
    private static final String BACKUP = "; if it is the only one, restore a backup";

    private RecoveryAdvice() {}

    /// Advice after a running node has stopped; null if there is none.
    public static @Nullable String afterHalt(Throwable why) {
        return switch (why) {
            // Nothing was changed, and nothing is damaged.
            case StorageCongestedException _ -> null;
            case StorageDamagedException _ ->
                "the stored data is corrupt: `bell check` lists the corruption. Remove this node from the"
                        + " cluster" + EMPTY_FOLDER + BACKUP;
            case StorageException tables ->
                "the stored data could not be read or written: " + tables.getMessage()
                        + ". The data on the disk is unchanged: correct the cause, and start the node"
                        + " again; " + CHECK;
            case LostEntriesException _ ->
                "keep this directory: it has entries that a majority of the nodes has lost,"
                        + " including acknowledged writes. Stop the other nodes before they accept"
                        + " more writes, and find out what happened to their disks. `bell backup"
                        + " --dir` saves the data of this directory; `bell recover` creates a new"
                        + " cluster from it";
            case DuplicateNodeException _ -> forDuplicate(null);
            default -> null;
        };
    }

    /// Advice for a node that runs in another process.
    ///
    /// @param http where the other process serves HTTP clients; null if that is unknown
    public static String forDuplicate(@Nullable Address http) {
        return "one of the two data directories is a copy of the other, and only one of them can be used."
                + " To add a node, join with an empty data directory: `bell serve --join "
                + (http == null ? "HOST:PORT" : http) + " --dir NEW_DIR`. To move the node, stop"
                + " the other process first, and then copy its directory";
    }

    /// Advice to append to the reason why a node cannot start from its folder.
    static String afterFailedStart(Throwable refusal) {
        return switch (refusal) {
            case StorageDamagedException _ -> forDamage();
            case DamagedLogException _ -> forDamage();
            default -> ". Correct the cause, and start the node again; " + CHECK;
        };
    }

    private static String forDamage() {
        return ". `bell check` lists the corruption. If a file was not mounted, or not copied with the"
                + " rest, put it back. Otherwise remove the node from its cluster"
                + EMPTY_FOLDER + BACKUP;
    }

    /// This folder may be the only copy that is left, if the other nodes are lost.
    static String afterRemoval(RemovedException removed, Path dir) {
        if (removed.successor() != null) {
            return ". " + afterReplacement(dir);
        }
        return ". " + dir + " still has the data as of its removal. If that cluster is lost, `bell"
                + " recover` creates a new one from this data; otherwise the directory can be deleted";
    }

    /// Advice for a node whose cluster `bell recover` has replaced.
    public static String afterReplacement(Path dir) {
        return dir + " may have writes that the new cluster lacks; `bell backup --dir` saves them."
                + " If the recovery was a mistake, stop all nodes of the new cluster, and delete "
                + dir.resolve(DataFolder.REMOVED);
    }

    /// Advice for tables that do not belong to the log beside them.
    public static String forMismatchedTables(Object tables) {
        return ". If " + tables
                + " was not mounted, or not copied with the rest, put the correct data"
                + " there. Otherwise remove the node from its cluster" + EMPTY_FOLDER;
    }
}
