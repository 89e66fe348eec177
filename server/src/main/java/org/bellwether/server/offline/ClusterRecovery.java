package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.SecurityRecord;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.CorruptLogException;
import org.bellwether.log.Identity;
import org.bellwether.log.SegmentedLog;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.node.config.JoinRecord;
import org.bellwether.raft.Lineage;
import org.bellwether.raft.Membership;
import org.bellwether.server.config.PublicAddresses;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.Bootstrap.Founder;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.JoinFiles;
import org.bellwether.server.directory.NewLogDirectory;
import org.bellwether.server.directory.Renames;
import org.bellwether.server.directory.Tables;
import org.bellwether.server.directory.TablesCopy;
import org.bellwether.server.directory.TablesOwner;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// Creates a new one-node cluster from the directory of a stopped node, after a majority was lost for
/// good.
///
/// Everything is prepared beside the existing files: a copy of the tables, to which the rest of the
/// log is applied, and a new log. The old node stays unchanged until the last step. That step is a
/// few [Renames]: the old log is moved aside, the new tables replace the old ones, and the new log
/// gets its name. A crash between them leaves a directory without a log, but with one that was moved
/// aside. The same command then continues from that log.
public final class ClusterRecovery {
    private ClusterRecovery() {}

    /// @param lost      the cluster that has lost its majority
    /// @param created   the new cluster
    /// @param committed index up to which entries were known to be committed
    /// @param last      index of the last entry; all entries up to it are kept, because clients may
    ///                  know of them
    /// @param voters    of the lost cluster
    public record Summary(ClusterId lost, ClusterId created, Member self, long revision, long keys,
            long committed, long last, List<Member> voters) {}

    /// @param defaultKind storage for a node that has saved no tables yet; null for the kind that
    ///                    it probably had
    /// @throws StartException if the directory has no node, is in use or corrupt, or the disk has too
    ///                        little space; the directory is unchanged then
    public static Summary recover(Path dir, @Nullable StorageKind defaultKind)
            throws StartException {
        return recover(dir, defaultKind, null);
    }

    /// @param copyAt the node's addresses if the directory is a copy; else null. The cluster of a
    ///               copy is no successor, so it stops no node of the original, even at its address
    public static Summary recover(Path dir, @Nullable StorageKind defaultKind,
            @Nullable PublicAddresses copyAt) throws StartException {
        var old = dir.resolve(DataDirectory.OLD_LOG);
        boolean hasLog = Bootstrap.isNode(dir);
        if (!hasLog && !Files.exists(old)) throw new StartException("there is no node in " + dir);
        var log = hasLog ? dir.resolve(DataDirectory.LOG) : old;
        requireIntactTables(dir);
        try (var copy = new TablesCopy(dir);
                var node = StoppedNode.open(dir, log, identity -> {
                    if (hasLog)
                        TablesOwner.requireCluster(dir.resolve(Tables.DIRECTORY),
                                identity.cluster());
                    return copy.open(defaultKind);
                })) {
            var planned = copyAt == null
                    ? successorOf(dir, node)
                    : unrelatedCluster(founder(dir, node).name(), copyAt);
            var founding = hasLog ? null : unfinishedMembership(dir, node, planned);
            if (founding == null) founding = convertTables(dir, copy, node, planned);
            // The new log belongs to the new cluster, and so must the tables.
            TablesOwner.write(copy.path(), founding.cluster());
            var summary = summary(node, founding);
            var base = FoundedTables.logBase(node.storage());
            // The directory stays locked after this.
            node.closeFiles();
            try (var fresh = NewLogDirectory.afterTables(dir, identity(founding),
                    founding.bootstrapEntry(), base)) {
                Renames.run(renames -> {
                    if (hasLog && Files.exists(old)) renames.rename(old, freeName(old));
                    if (hasLog) renames.rename(log, old);
                    copy.putInPlace(renames);
                    fresh.putInPlace(renames);
                });
            }
            DataDirectory.deleteRemovalNote(dir);
            OfflineSecurity.record(dir, founding.security(), "recover",
                    "revision " + summary.revision() + " of cluster " + summary.lost());
            return summary;
        } catch (IOException | StorageException | IllegalStateException broken) {
            throw new StartException("cannot recover " + dir + ": " + broken.getMessage()
                    + (hasLog && Files.exists(log) ? "; nothing was changed" : ""), broken);
        } catch (StartException refused) {
            if (!(refused.getCause() instanceof CorruptLogException corrupt)) throw refused;
            throw new StartException("cannot recover " + dir + ", because its log is corrupt: "
                    + corrupt.getMessage() + adviceOnCorruption(dir), corrupt);
        }
    }

    /// Opening the log checks that, before it changes anything.
    private static void requireIntactTables(Path dir) throws StartException {
        var findings = DirectoryCheck.corruptionOfTables(dir);
        if (findings.isEmpty()) return;
        throw new StartException("cannot recover " + dir + ", because its data is corrupt: "
                + findings.getFirst()
                + (findings.size() > 1 ? " (`bell check` lists all " + findings.size() + ")" : "")
                + adviceOnCorruption(dir));
    }

    private static String adviceOnCorruption(Path dir) {
        return "; nothing was changed. Choose another survivor. " + PartialBackup.adviceFor(dir);
    }

    /// Returns the cluster that [#recover] would abandon, or null if the directory has no node.
    public static @Nullable ClusterId clusterOf(Path dir) throws StartException {
        var log = logOf(dir);
        if (!Files.exists(log)) return null;
        try (var disk = new DirectoryDisk(log)) {
            return SegmentedLog.identify(disk).cluster();
        } catch (IOException broken) {
            throw new StartException("cannot read the node in " + dir + ": " + broken.getMessage(),
                    broken);
        }
    }

    /// A stopped node and its cluster, as its log lists them.
    public record Survivor(ClusterId cluster, NodeId id, Address peer, List<Member> members) {
        /// Whether a recovery has made that cluster from this node's.
        public boolean isReplacedBy(ClusterId other) {
            return Lineage.succeeds(other, cluster);
        }
    }

    /// Reads only the log.
    public static Survivor survivorIn(Path dir) throws StartException {
        return readLog(dir, node -> new Survivor(node.identity.cluster(), node.identity.node(),
                founder(dir, node).peer(), node.lastMembership().members()));
    }

    /// Returns the addresses that a stopped node has had. Reads only the log.
    public static PublicAddresses addressesIn(Path dir) throws StartException {
        var self = readLog(dir, node -> founder(dir, node));
        return new PublicAddresses(self.http(), self.peer(), self.resp());
    }

    /// Returns the newest security settings of a stopped node. Reads only the log.
    public static SecurityRecord securityIn(Path dir) throws StartException {
        return readLog(dir, node -> security(dir, node));
    }

    private interface NodeReader<T> {
        T read(StoppedNode node) throws IOException;
    }

    private static <T> T readLog(Path dir, NodeReader<T> reader) throws StartException {
        var log = logOf(dir);
        if (!Files.exists(log)) throw new StartException("there is no node in " + dir);
        try (var node = StoppedNode.open(dir, log, _ -> new Tables(new MemoryStorage(), null))) {
            return reader.read(node);
        } catch (IOException broken) {
            throw new StartException("cannot read the node in " + dir + ": " + broken.getMessage(),
                    broken);
        }
    }

    private static Path logOf(Path dir) throws StartException {
        return dir.resolve(Bootstrap.isNode(dir) ? DataDirectory.LOG : DataDirectory.OLD_LOG);
    }

    private static Identity identity(Membership founding) {
        return new Identity(founding.members().getFirst().id(), founding.cluster());
    }

    /// Returns a name for the log that an earlier recovery has put aside.
    private static Path freeName(Path old) {
        for (int number = 1;; number++) {
            var name = old.resolveSibling(DataDirectory.OLD_LOG + "-" + number);
            if (!Files.exists(name)) return name;
        }
    }

    /// Returns the new cluster's membership if an interrupted recovery has converted the tables for
    /// it already, else null.
    private static @Nullable Membership unfinishedMembership(Path dir, StoppedNode node,
            Membership planned) throws IOException {
        var founding = node.newClusterMembership();
        if (founding == null) return null;
        var self = planned.members().getFirst();
        var found = founding.members().getFirst();
        if (founding.members().size() == 1 && found.name().equals(self.name())
                && found.peer().equals(self.peer()))
            return founding;
        throw new IOException("the stored data belongs to cluster " + founding.cluster()
                + ", which was not made from this node. Put the correct data into "
                + dir.resolve(Tables.DIRECTORY));
    }

    private static Membership convertTables(Path dir, TablesCopy copy, StoppedNode node,
            Membership planned) throws StartException, IOException {
        var founding = planned
                .withSecurity(OfflineSecurity.inherit(security(dir, node)))
                .withScripts(node.lastMembership().scripts());
        // Also applies the uncommitted end of the log, because some of it may have been
        // acknowledged.
        requireSpace(copy, node.bytesToApply());
        node.apply(Long.MAX_VALUE);
        requireSpace(copy, node.bytesToSave());
        FoundedTables.adopt(founding, node.storage());
        return founding;
    }

    /// The node keeps its ID, because old nodes with an earlier program believe only the certificate of the node that they
    /// dial. A removed node gets a new one, so that the note of its removal does not count.
    private static Membership successorOf(Path dir, StoppedNode node) throws IOException {
        var old = node.identity;
        boolean wasRemoved = node.lastMembership().wasRemoved(old.node())
                || DataDirectory.wasRemoved(dir, old.node());
        var self = founder(dir, node);
        return new Membership(Lineage.successorOf(old.cluster(), Bootstrap.newId().uuid()),
                List.of(new Member(wasRemoved ? Bootstrap.newId() : old.node(), self.name(), true,
                        self.peer(), self.http(), self.resp())))
                .withVotersTarget(Membership.VOTERS_TARGET);
    }

    private static Membership unrelatedCluster(String name, PublicAddresses at) {
        return new Membership(new ClusterId(Bootstrap.newId().uuid()),
                List.of(new Member(Bootstrap.newId(), name, true, at.peer(), at.http(), at.resp())))
                .withVotersTarget(Membership.VOTERS_TARGET);
    }

    /// The log of a node that has just joined may have older settings than those with which it joined.
    private static SecurityRecord security(Path dir, StoppedNode node) throws IOException {
        var inLog = node.lastMembership().security();
        JoinRecord joined;
        try {
            joined = new JoinFiles(dir).read(node.identity);
        } catch (IOException corrupt) {
            // A log that lists the node has reached the settings with which it joined.
            if (node.self() == null) throw corrupt;
            return inLog;
        }
        return joined != null && joined.security().version() > inLog.version()
                ? joined.security()
                : inLog;
    }

    private static void requireSpace(TablesCopy copy, long tables) throws IOException {
        long bytes = tables + NewLogDirectory.BYTES_MAX;
        long free = copy.freeBytes();
        if (free < bytes) {
            throw new IOException("this needs up to %d MB of disk space, and %d MB are free"
                    .formatted((bytes >> 20) + 1, free >> 20));
        }
    }

    private static Summary summary(StoppedNode node, Membership founding) {
        var mark = node.storage().metadata();
        long keys = Catalog.read(mark.version(), node.storage()::get).allKeys(mark.keys());
        return new Summary(node.identity.cluster(), founding.cluster(),
                founding.members().getFirst(), FoundedTables.keptRevision(node.storage()).number(),
                keys, node.recovered.commitIndex(), node.recovered.last().index(),
                node.lastMembership().members().stream().filter(Member::voter).toList());
    }

    private static Founder founder(Path dir, StoppedNode node) throws IOException {
        var self = node.self();
        if (self == null) {
            var seat = new JoinFiles(dir).read(node.identity);
            if (seat == null)
                throw new IOException("this node is not in its own membership");
            self = seat.self();
        }
        return new Founder(dir, self.name(), self.http(), self.peer(), self.resp());
    }
}
