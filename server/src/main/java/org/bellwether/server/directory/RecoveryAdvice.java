package org.bellwether.server.directory;

import java.nio.file.Path;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.DuplicateNodeException;
import org.bellwether.api.LostEntriesException;
import org.bellwether.api.RemovedException;
import org.bellwether.log.CorruptLogException;
import org.bellwether.server.transport.Claim;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.storage.StorageException;
import org.bellwether.text.Shell;
import org.jspecify.annotations.Nullable;

/// Tells the operator what to do about a broken data directory. Any directory may be the last copy of the
/// data, so the advice is to move it aside, and never to delete it.
public final class RecoveryAdvice {
    private static final String CHECK = "`bell check` finds out whether anything is corrupt";
    private static final String PUT_BACK = "If a file was not mounted, or not copied with the rest,"
            + " put it back";
    private static final String SAVE = "`bell backup --dir --partial` saves what is readable, or"
            + " restore a backup";
    private static final String NEW_NODE = "move the data directory aside, and start the node with"
            + " --join";
    private static final String CORRUPT_TABLES = "`bell check` lists the corruption. Start the node"
            + " again: it replaces its data from another node. Without a healthy one, " + SAVE;

    /// For a node that has `--new` by mistake.
    public static final String JOIN_INSTEAD = "start with --join in place of --new, and if it is"
            + " secure, with --ca-key-file or a token of `bell invite`";

    /// For a corrupt log that the node does not replace by itself.
    public static final String BY_HAND = PUT_BACK + ", and start the node again. To join a working"
            + " cluster by hand, " + NEW_NODE + ". If the others have no quorum, keep all"
            + " directories, and run `bell recover` on an intact node. Without one, " + SAVE;
    static final String LOST_ENTRIES = "keep this directory: it has entries that a majority of the"
            + " nodes has lost, including acknowledged writes. Stop the other nodes before they"
            + " accept more writes, and find out what happened to their disks. `bell backup --dir`"
            + " saves the data of this directory; `bell recover` creates a new cluster from it";

    private RecoveryAdvice() {}

    /// Advice after a running node has stopped; null if there is none.
    public static @Nullable String afterHalt(Throwable why) {
        return switch (why) {
            // Nothing was changed, and nothing is corrupt.
            case StorageCongestedException _ -> null;
            case CorruptStorageException _ -> "the stored data is corrupt: " + CORRUPT_TABLES;
            case StorageException tables ->
                "the stored data could not be read or written: " + tables.getMessage()
                        + ". The data on the disk is unchanged: correct the cause, and start the node"
                        + " again; " + CHECK;
            case LostEntriesException _ -> LOST_ENTRIES;
            case DuplicateNodeException _ -> forDuplicate(null);
            default -> null;
        };
    }

    public static String forNoNode(Path dir) {
        return "there is no node in " + dir
                + "; use --new to create a cluster, or --join to join an existing one";
    }

    /// Advice for a node that runs in another process.
    ///
    /// @param http where the other process serves HTTP clients; null if that is unknown
    public static String forDuplicate(@Nullable Address http) {
        return "one of the two data directories is a copy of the other, and only one of them can be used."
                + " To add a node, join with a new data directory: `bell serve --join "
                + (http == null ? "HOST:PORT" : http) + " --dir NEW_DIR`. To move the node, stop"
                + " the other process first, and then copy its directory";
    }

    public static String forSecondCluster(Path dir, Claim claim) {
        return "this node has created a second cluster: " + claim.describe() + ". To join that"
                + " cluster, move " + dir + " aside, and " + JOIN_INSTEAD + "; `bell backup --dir`"
                + " saves any writes that this node has accepted. To keep this cluster, stop the"
                + " other one, and delete " + ClaimNote.in(dir);
    }

    /// Says why a directory that is started at another address looks like a copy.
    public static String forCopy(Path dir, ClusterId cluster, AddressChange change) {
        boolean hasMetOriginal = change.copyNote() != null;
        return """
                %s looks like a copy: it holds the node at %s of cluster %s, and %s. To create a \
                separate cluster from it, run `bell recover --force --dir %s --advertise-http %s \
                --advertise-peer %s` (with Helm, set the value `recover`), and move the \
                directories of the other copies aside. If the node itself has moved, %s"""
                .formatted(dir, change.from().peer(), cluster,
                        hasMetOriginal
                                ? "an earlier start found it already running there"
                                : "--join names no member of that cluster",
                        Shell.quote(dir.toString()), change.to().http(), change.to().peer(),
                        hasMetOriginal
                                ? "delete " + change.copyNote()
                                : "add " + change.from().http() + " to --join");
    }

    /// Advice to append to the reason why a node cannot start from its directory.
    static String afterFailedStart(Throwable refusal) {
        return switch (refusal) {
            case CorruptStorageException _ -> ". `bell check` lists the corruption. " + PUT_BACK
                    + ". A node with a healthy peer replaces its data at its start. Without one, "
                    + SAVE;
            case CorruptLogException _ -> forCorruptLog();
            default -> ". Correct the cause, and start the node again; " + CHECK;
        };
    }

    static String forCorruptLog() {
        return ". `bell check` lists the corruption. " + BY_HAND;
    }

    /// This directory may be the only copy that is left, if the other nodes are lost.
    static String afterRemoval(RemovedException removed, Path dir) {
        if (removed.successor() != null) {
            return ". " + afterReplacement(dir);
        }
        return ". " + dir + " still has the data as of its removal. If that cluster is lost, `bell"
                + " recover` creates a new one from this data. Delete the directory only"
                + " while `bell status` shows that the cluster works";
    }

    /// Advice for a node whose cluster `bell recover` has replaced.
    public static String afterReplacement(Path dir) {
        return dir + " may have writes that the new cluster lacks; `bell backup --dir` saves them."
                + " If the recovery was a mistake, stop all nodes of the new cluster, and delete "
                + dir.resolve(DataDirectory.REMOVED);
    }

    /// Advice for tables that do not belong to the log beside them.
    public static String forMismatchedTables(Object tables) {
        return ". If " + tables
                + " was not mounted, or not copied with the rest, put the correct data"
                + " there. Otherwise, if the other nodes have a quorum, " + NEW_NODE;
    }
}
