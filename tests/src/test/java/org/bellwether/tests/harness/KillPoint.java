package org.bellwether.tests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Places in the program where tests kill a process. Each is between two steps that should happen together. The
/// process stops at the *beginning* of the method, at the n-th call from the given caller (from any, if empty)
/// after the debugger was armed.
public enum KillPoint {
    LOG_WRITTEN_NOT_SYNCED(Scenario.WRITING, Role.FOLLOWER, "log.SegmentedLog.sync", "",
            "a batch is in the log file, but not synced"),

    LEADER_SYNCED_NOT_REPORTED(Scenario.WRITING, Role.LEADER, "node.log.LogWriter.batchSynced",
            "",
            "a batch is synced on the leader, but its Raft core does not know it yet"),

    FOLLOWER_SYNCED_NOT_ACKNOWLEDGED(Scenario.WRITING, Role.FOLLOWER,
            "node.log.LogWriter.batchSynced", "",
            "a batch is synced on a follower, but not acknowledged to the leader"),

    LEADER_COMMITS(Scenario.WRITING, Role.LEADER, "raft.Raft.commitThrough",
            "raft.Leader.advanceCommit",
            "an entry has its majority, but only the leader knows it"),

    FOLLOWER_APPLIES(Scenario.WRITING, Role.FOLLOWER, "storage.rocksdb.RocksStorage.commit",
            "machine.keyspace.RowChanges.commitTo",
            "an entry is executed, but its changes are not in the tables"),

    LEADER_APPLIED_NOT_ANSWERED(Scenario.WRITING, Role.LEADER,
            "node.writes.AppendedWrites.answerWrites",
            "node.writes.Writes.answerWrites",
            "the leader has applied an entry, but has not answered the client"),

    BALLOT_BETWEEN_ITS_COPIES(Scenario.TRANSFER, Role.FOLLOWER, "log.BallotFile.writeCopy",
            "log.BallotFile.write", 2,
            "only one of the two copies of the ballot is new"),

    VOTE_NOT_STORED(Scenario.TRANSFER, Role.FOLLOWER, "raft.Raft.updateBallot",
            "raft.Voting.grant",
            "a vote is decided, but not stored"),

    LEADER_STARTS_TRANSFER(Scenario.TRANSFER, Role.LEADER, "raft.Leader.startTransfer", "",
            "the leader got the request for a transfer, but has not started it"),

    SUCCESSOR_STARTS_ELECTION(Scenario.TRANSFER, Role.SUCCESSOR, "raft.Raft.campaign",
            "raft.Follower.received",
            "the leader accepts no writes, and its successor is about to start the election"),

    NEW_LEADER_WITHOUT_ENTRY(Scenario.TRANSFER, Role.SUCCESSOR, "raft.Leader.appendFirstEntry", "",
            "the new leader is elected, but its term has no entry yet"),

    MEMBERSHIP_APPENDED(Scenario.MEMBERSHIP_CHANGE, Role.LEADER, "raft.Raft.appendToLog",
            "raft.Leader.reconfigure",
            "a new membership is about to be appended to the leader's log"),

    MEMBERSHIP_REPLICATED(Scenario.MEMBERSHIP_CHANGE, Role.FOLLOWER, "raft.Membership.decode",
            "raft.RaftLog.append",
            "the leader uses the new membership, and a follower is about to append it"),

    MEMBERSHIP_APPLIED(Scenario.MEMBERSHIP_CHANGE, Role.LEADER,
            "node.membership.ClusterMonitor.applyMembership",
            "node.EntryApplier.apply",
            "the new membership is committed, but the client has no answer"),

    STARTING_BALLOT_REPAIR(Scenario.STARTING, Role.FOLLOWER, "log.BallotFile.repair", "",
            "the log is read, and its state is about to be stored"),

    STARTING_REPLAY(Scenario.STARTING, Role.FOLLOWER, "storage.rocksdb.RocksStorage.commit",
            "machine.keyspace.RowChanges.commitTo", 10,
            "a part of the log is applied to tables that were behind"),

    STARTING_READY(Scenario.STARTING, Role.FOLLOWER, "node.Node.run", "",
            "all entries known to be committed are applied, but the node has not contacted the others"),

    FLUSH_BEGINS(Scenario.COMPACTION, Role.FOLLOWER, "storage.rocksdb.Database.flush",
            "storage.rocksdb.RocksStorage.flush",
            "the tables are about to be saved"),

    COMMITS_NOT_IN_ROCKSDB(Scenario.COMPACTION, Role.FOLLOWER, "storage.rocksdb.Database.write",
            "storage.rocksdb.Database.writeThrough",
            "commits that clients have read are about to be written to RocksDB"),

    TABLES_SYNCED_NOT_ACTIVE(Scenario.COMPACTION, Role.FOLLOWER,
            "storage.rocksdb.TablesDirectory.activate",
            "storage.rocksdb.RocksStorage.flush",
            "the tables are saved, but the file that activates them is not written"),

    TABLES_NAMED_NOT_SYNCED(Scenario.COMPACTION, Role.FOLLOWER, "disk.DirectoryDisk.syncNames",
            "disk.Disk.replace",
            "the file that activates the tables is renamed, but the directory is not synced"),

    SEGMENT_CREATED_NOT_USED(Scenario.COMPACTION, Role.FOLLOWER, "log.SegmentChain.add",
            "log.SegmentedLog.roll",
            "the next segment has its name, but no entry"),

    BASE_NOT_WRITTEN(Scenario.COMPACTION, Role.FOLLOWER, "log.LogBase.write",
            "log.Compaction.run",
            "the tables are saved, but the log is not compacted"),

    BASE_NOT_NAMED(Scenario.COMPACTION, Role.FOLLOWER, "disk.DirectoryDisk.rename",
            "disk.Disk.replace",
            "the new base of the log is written, but not renamed"),

    BASE_NAMED_NOTHING_DELETED(Scenario.COMPACTION, Role.FOLLOWER, "log.SegmentChain.removeFirst",
            "log.Compaction.run",
            "the log has its new base, but the old segments are not deleted"),

    NEW_NODE_ADDED_NOT_STORED(Scenario.JOINING, Role.NEWCOMER,
            "server.directory.Bootstrap.createJoiningNode",
            "",
            "the cluster has added the node, but the node has stored only its nonce"),

    NEW_NODE_WITHOUT_LOG(Scenario.JOINING, Role.NEWCOMER,
            "server.directory.NewLogDirectory.withBootstrap",
            "server.directory.Bootstrap.createJoiningNode",
            "the node has stored its ID, but has no log"),

    NEW_NODE_LOG_NOT_RENAMED(Scenario.JOINING, Role.NEWCOMER,
            "server.directory.NewLogDirectory.putInPlace", "",
            "the log of the node is complete, but not renamed"),

    REJOINED_NOTHING_MOVED(Scenario.REJOINING, Role.NEWCOMER, "server.directory.SetAside.begin", "",
            "the cluster has added a new node, but the corrupt log is still in its place"),

    REJOINED_LOG_NOT_MOVED(Scenario.REJOINING, Role.NEWCOMER, "server.directory.SetAside.move",
            "server.directory.SetAside.begin",
            "the directory for the old data exists, but has no log"),

    REJOINED_TABLES_NOT_MOVED(Scenario.REJOINING, Role.NEWCOMER,
            "server.directory.SetAside.moveTables", "",
            "the old log is set aside, but the tables are not"),

    REJOINED_ALL_MOVED(Scenario.REJOINING, Role.NEWCOMER,
            "server.directory.Bootstrap.createJoiningNode", "server.start.NodeStart.replace",
            "the old data is set aside, and the directory has neither log nor tables"),

    REJOINED_LOG_NOT_RENAMED(Scenario.REJOINING, Role.NEWCOMER,
            "server.directory.NewLogDirectory.putInPlace", "",
            "the new log is complete, but not renamed"),

    REJOINED_NOT_FINISHED(Scenario.REJOINING, Role.NEWCOMER, "server.directory.SetAside.finish", "",
            "the new node has its log, but the old data has its temporary name"),

    SNAPSHOT_PART_LEAVES(Scenario.SNAPSHOT, Role.LEADER, "node.snapshots.SnapshotSource.send", "",
            3,
            "the leader has read a part of the snapshot, and is about to send it"),

    SNAPSHOT_PART_STORED(Scenario.SNAPSHOT, Role.FOLLOWER, "storage.rocksdb.RocksRestore.put", "",
            10,
            "a part of the snapshot is in a directory that is not active"),

    SNAPSHOT_INGESTED(Scenario.SNAPSHOT, Role.FOLLOWER, "storage.rocksdb.Database.write",
            "storage.rocksdb.Database.ingest",
            "the new tables have their files, but not their commit metadata"),

    SNAPSHOT_INSTALLED(Scenario.SNAPSHOT, Role.FOLLOWER, "storage.rocksdb.TablesDirectory.activate",
            "storage.rocksdb.RocksStorage.flush",
            "the node serves the new tables, but a crash would restore the old ones"),

    SNAPSHOT_DURABLE_LOG_OLD(Scenario.SNAPSHOT, Role.FOLLOWER, "log.SegmentedLog.beginRestart", "",
            "the tables are saved, and newer than the log"),

    LOG_RESTART_BEGINS(Scenario.SNAPSHOT, Role.FOLLOWER, "log.SegmentedLog.finishRestart", "",
            "the restart of the log is stored, but all old segments still exist"),

    LOG_RESTART_NOT_FINISHED(Scenario.SNAPSHOT, Role.FOLLOWER, "log.LogBase.withoutRestart", "",
            "the log is empty, but its restart is not marked as finished"),

    CORRUPTION_NOT_NOTED(Scenario.REPAIR, Role.FOLLOWER, "storage.rocksdb.CorruptionNote.write", "",
            "the node has met a bad block, but its disk has no note of that"),

    CORRUPTION_NOTE_NOT_RENAMED(Scenario.REPAIR, Role.FOLLOWER, "java.nio.file.Files.move",
            "storage.rocksdb.CorruptionNote.write",
            "the note of the corruption is written, but not renamed"),

    CORRUPTION_NOTE_NOT_SYNCED(Scenario.REPAIR, Role.FOLLOWER, "disk.Directories.sync",
            "storage.rocksdb.CorruptionNote.write",
            "the note of the corruption is renamed, but the directory is not synced"),

    PLACEHOLDER_EMPTY(Scenario.REPAIR, Role.FOLLOWER, "storage.rocksdb.RocksStorage.openActive", "",
            "the placeholder has a directory, but no database"),

    PLACEHOLDER_CREATED(Scenario.REPAIR, Role.FOLLOWER, "node.checksums.TableRepair.start", "",
            "the node runs on a placeholder, but has not asked for a snapshot"),

    REPAIR_PART_STORED(Scenario.REPAIR, Role.FOLLOWER, "storage.rocksdb.RocksRestore.put", "", 10,
            "a part of the snapshot is stored beside the corrupt tables"),

    REPAIR_INGESTED(Scenario.REPAIR, Role.FOLLOWER, "storage.rocksdb.Database.write",
            "storage.rocksdb.Database.ingest",
            "the new tables have their files, but not their commit metadata"),

    REPAIR_INSTALLED(Scenario.REPAIR, Role.FOLLOWER, "storage.rocksdb.TablesDirectory.activate",
            "storage.rocksdb.RocksStorage.flush",
            "the node uses the new tables, but a crash would restore the corrupt ones"),

    REPAIR_ACTIVE_NOTHING_DELETED(Scenario.REPAIR, Role.FOLLOWER,
            "storage.rocksdb.RocksStorage.removeReplaced", "storage.rocksdb.RocksStorage.flush",
            "the new tables are active, but the corrupt ones are not deleted"),

    REAPPLYING_BEGINS(Scenario.REPAIR, Role.FOLLOWER, "node.log.LogApplier.applyDelivered",
            "node.checksums.TableRepair.installed",
            "the new tables are older than the entries that Raft has delivered"),

    /// Counted from [#REAPPLYING_BEGINS].
    REAPPLYING(Scenario.REPAIR, Role.FOLLOWER, "storage.rocksdb.RocksStorage.commit",
            "machine.keyspace.RowChanges.commitTo", 3,
            "the new tables have a part of the entries after their snapshot");

    /// The action that leads a node to the point.
    public enum Scenario {
        /// Clients write.
        WRITING,
        /// Leadership is transferred.
        TRANSFER,
        /// The membership changes.
        MEMBERSHIP_CHANGE,
        /// The node restarts.
        STARTING,
        /// Enough is written that the tables are saved and the log is compacted. These points are tested one after the
        /// other on the same node: each start does the work that the kill has interrupted.
        COMPACTION,
        /// The node joins. Tested one after the other in the same directory.
        JOINING,
        /// The node has lost its ballot. Tested one after the other in the same directory.
        REJOINING,
        /// The node was down for too long, and gets a snapshot. Tested one after the other on the same node.
        SNAPSHOT,
        /// The node has a bad block, and replaces its tables. Tested one after the other on the same node.
        REPAIR;

        public List<KillPoint> points() {
            return Arrays.stream(KillPoint.values()).filter(each -> each.scenario == this).toList();
        }
    }

    /// The node that is killed.
    public enum Role {
        LEADER, FOLLOWER,
        /// A follower that becomes the next leader.
        SUCCESSOR,
        /// A new node.
        NEWCOMER
    }

    private static final String PACKAGE = "org.bellwether.";

    public final Scenario scenario;
    public final Role role;
    final String type;
    final String method;
    /// Class and method; empty for any caller.
    final String caller;
    final int times;
    private final String meaning;

    KillPoint(Scenario scenario, Role role, String place, String caller, String meaning) {
        this(scenario, role, place, caller, 1, meaning);
    }

    KillPoint(Scenario scenario, Role role, String place, String caller, int times,
            String meaning) {
        this.scenario = scenario;
        this.role = role;
        this.type = typeOf(place);
        this.method = methodOf(place);
        this.caller = caller.isEmpty() ? "" : PACKAGE + caller;
        this.times = times;
        this.meaning = meaning;
    }

    private static String typeOf(String place) {
        var type = place.substring(0, place.lastIndexOf('.'));
        return type.startsWith("java.") ? type : PACKAGE + type;
    }

    private static String methodOf(String place) {
        return place.substring(place.lastIndexOf('.') + 1);
    }

    String text() {
        return type + "." + method + (caller.isEmpty() ? "" : " called by " + caller) + ": "
                + meaning;
    }

    public String whyItCannotBeReached() {
        return "the program has no " + text() + "; if the method was renamed or moved,"
                + " correct KillPoint." + this;
    }

    /// Whether the program has the method, and the caller calls one of that name itself.
    public boolean isInTheProgram() {
        if (methodsNamed(type, method).findAny().isEmpty()) return false;
        return caller.isEmpty()
                || methodsNamed(caller.substring(0, caller.lastIndexOf('.')), methodOf(caller))
                        .flatMap(each -> each.code().stream()).flatMap(CodeModel::elementStream)
                        .anyMatch(each -> each instanceof InvokeInstruction call
                                && call.name().equalsString(method));
    }

    private static Stream<MethodModel> methodsNamed(String type, String name) {
        try (var file = KillPoint.class
                .getResourceAsStream("/" + type.replace('.', '/') + ".class")) {
            if (file == null) return Stream.empty();
            return ClassFile.of().parse(file.readAllBytes()).methods().stream()
                    .filter(each -> each.methodName().equalsString(name));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
