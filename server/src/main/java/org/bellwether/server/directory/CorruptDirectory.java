package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.bellwether.api.ClusterId;
import org.bellwether.api.NodeId;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.CorruptLogException;
import org.bellwether.log.Identity;
import org.bellwether.log.LogOwners;
import org.bellwether.node.log.MismatchedTablesException;
import org.bellwether.server.config.StartException;
import org.jspecify.annotations.Nullable;

/// The data directory of a node that has lost entries or its ballot.
///
/// Such a node must never run under its old ID: it could vote twice in a term, or help to elect a
/// leader that lacks acknowledged writes. It can only be replaced by a new node.
///
/// @param problem what is wrong, for the operator
public record CorruptDirectory(Path dir, String problem) {
    /// Returns the corruption that shows before the log is opened: a member's log is gone, or is being
    /// set aside. Otherwise returns null.
    public static @Nullable CorruptDirectory withoutLog(Path dir) throws StartException {
        var aside = new SetAside(dir);
        if (aside.isUnfinished() && !Bootstrap.isNode(dir))
            return new CorruptDirectory(dir, "the node in " + dir + " has a corrupt log, and was"
                    + " stopped while it set its data aside");
        if (ownerOfTables(dir) == null || DataDirectory.isRestoreUnfinished(dir)
                || Bootstrap.isNode(dir) || DataDirectory.isRecoveryUnfinished(dir))
            return null;
        return new CorruptDirectory(dir, Bootstrap.describeLostLog(dir));
    }

    /// Returns the corruption that has stopped a start; null if the start has failed for another reason.
    public static @Nullable CorruptDirectory causing(Path dir, StartException refused) {
        for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
            if (cause instanceof CorruptLogException) {
                return new CorruptDirectory(dir, "the log in " + dir
                        + " is corrupt, nothing was changed: " + cause.getMessage());
            }
            if (cause instanceof MismatchedTablesException tables && tables.areAhead())
                return new CorruptDirectory(dir,
                        "cannot start from " + dir + ": " + cause.getMessage());
        }
        return null;
    }

    /// Returns why the node exits, with the ways out.
    public String refusalBecause(String obstacle) {
        return problem + ". The node cannot join again by itself, because " + obstacle
                + RecoveryAdvice.forCorruptLog();
    }

    /// Returns the old ID of the node; null if no readable file has it.
    public @Nullable NodeId node() throws StartException {
        if (DataDirectory.hasNoLog(dir)) return null;
        try (var disk = DataDirectory.open(dir)) {
            return LogOwners.in(disk).stream().map(Identity::node).findAny().orElse(null);
        } catch (IOException broken) {
            throw cannotUse(broken);
        }
    }

    /// Returns the cluster that must commit an entry without this node, before [#setAside].
    ///
    /// @throws StartException if an operator must decide what happens to the data
    public ClusterId cluster() throws StartException {
        try {
            var aside = new SetAside(dir);
            if (aside.isUnfinished()) return aside.cluster();
            if (DataDirectory.hasNoLog(dir)) return clusterOf(Set.of());
            try (var disk = DataDirectory.open(dir)) {
                return clusterOf(LogOwners.in(disk));
            }
        } catch (IOException broken) {
            throw cannotUse(broken);
        }
    }

    private ClusterId clusterOf(Set<Identity> owners) throws IOException, StartException {
        var clusters = new HashSet<ClusterId>();
        owners.forEach(owner -> clusters.add(owner.cluster()));
        var ofTables = ownerOfTables(dir);
        if (ofTables != null) clusters.add(ofTables);
        if (clusters.isEmpty()) throw refusal("no readable file names its cluster");
        if (clusters.size() > 1 || owners.size() > 1)
            throw refusal("its files belong to different nodes");
        var cluster = clusters.iterator().next();
        LostEntriesNote.requireNone(dir, cluster);
        if (DataDirectory.wasReplaced(dir, owners.stream().findAny().orElse(null)))
            throw refusal("`bell recover` has replaced its cluster");
        // The mount point of a volume that is not mounted is an empty directory.
        var tables = dir.resolve(Tables.DIRECTORY);
        if (Tables.kindOf(tables) == null && !TablesOwner.exists(tables))
            throw refusal(tables + " is missing or empty");
        return cluster;
    }

    private static @Nullable ClusterId ownerOfTables(Path dir) {
        return TablesOwner.readIfIntact(dir.resolve(Tables.DIRECTORY));
    }

    /// Makes room for a new node. After a crash, the call can be repeated.
    ///
    /// @param committed the cluster that has committed an entry without this node
    /// @return where the old data is
    public Path setAside(ClusterId committed) throws StartException {
        var aside = new SetAside(dir);
        try {
            if (!aside.isUnfinished()) {
                try (var disk = DataDirectory.open(dir); var _ = Tables.lock(dir)) {
                    requireUnchanged(disk, committed);
                    aside.begin(committed);
                }
            }
            return aside.moveRest();
        } catch (IOException broken) {
            throw cannotUse(broken);
        }
    }

    /// The directory is not locked while the node waits, so that an operator can work on it.
    private void requireUnchanged(DirectoryDisk disk, ClusterId expected)
            throws IOException, StartException {
        if (!clusterOf(LogOwners.in(disk)).equals(expected))
            throw new StartException(dir + " has changed meanwhile; start the node again");
    }

    /// Takes the last step of [#setAside], if it is due: the directory has its new node.
    public static void finishSettingAside(Path dir) throws StartException {
        var aside = new SetAside(dir);
        try {
            if (aside.isUnfinished() && Bootstrap.isNode(dir)) aside.finish();
        } catch (IOException broken) {
            throw new StartException("cannot use " + dir + ": " + broken.getMessage(), broken);
        }
    }

    private StartException cannotUse(IOException broken) {
        return refusal("it cannot use its directory: " + broken.getMessage());
    }

    private StartException refusal(String obstacle) {
        return new StartException(refusalBecause(obstacle));
    }
}
