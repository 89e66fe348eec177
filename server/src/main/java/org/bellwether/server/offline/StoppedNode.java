package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import org.bellwether.api.Bytes;
import org.bellwether.api.Member;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.Recovered;
import org.bellwether.log.SegmentedLog;
import org.bellwether.machine.Machine;
import org.bellwether.node.log.LogReplay;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Position;
import org.bellwether.redis.RedisCommands;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.MemberHistory;
import org.bellwether.server.directory.Tables;
import org.bellwether.server.directory.TablesCopy;
import org.bellwether.server.directory.TablesOwner;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageException;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;

/// Opens the data directory of a node that is not running.
public final class StoppedNode implements AutoCloseable {
    private static final int READ_BYTES = 1 << 20;
    /// Overhead of a row in a backup, beside key and value.
    private static final int ROW_BYTES = 48;

    private final DirectoryDisk disk;
    private final SegmentedLog log;
    private final Tables tables;
    final Identity identity;
    final Recovered recovered;
    private boolean areFilesClosed;

    private StoppedNode(DirectoryDisk disk, SegmentedLog log, Identity identity,
            Recovered recovered,
            Tables tables) {
        this.disk = disk;
        this.log = log;
        this.identity = identity;
        this.recovered = recovered;
        this.tables = tables;
    }

    /// Opens the tables after the log was locked.
    @FunctionalInterface
    interface TablesOpener {
        Tables tables(Identity identity) throws StartException, IOException;
    }

    /// Opens a node without changing its tables. If the node has saved no tables yet, they are
    /// created from its log, in memory.
    ///
    /// @param scratch gets a copy of the tables
    static StoppedNode openToRead(Path dir, Path scratch) throws StartException {
        return open(dir, dir.resolve(DataDirectory.LOG), identity -> {
            TablesOwner.requireCluster(dir.resolve(Tables.DIRECTORY), identity.cluster());
            var kind = Tables.kindOf(dir.resolve(Tables.DIRECTORY));
            return kind == null
                    ? new Tables(new MemoryStorage(), null)
                    : TablesCopy.openElsewhere(dir, kind, scratch);
        });
    }

    /// @throws StartException if there is no node, or the directory is in use or corrupt
    static StoppedNode open(Path dir, Path logDirectory, TablesOpener opening)
            throws StartException {
        DirectoryDisk disk = null;
        try {
            disk = new DirectoryDisk(logDirectory);
            var identity = SegmentedLog.identify(disk);
            var log = new SegmentedLog(disk, LogConfig.DEFAULT, identity);
            Recovered recovered;
            try (var _ = Tables.lock(dir)) {
                recovered = log.open();
            }
            DataDirectory.warnAboutTornTail(disk, log);
            return new StoppedNode(disk, log, identity, recovered, opening.tables(identity));
        } catch (IOException broken) {
            if (disk != null) DataDirectory.close(disk);
            throw new StartException("cannot read the node in " + dir + ": " + broken.getMessage(),
                    broken);
        } catch (StartException | StorageException refused) {
            if (disk != null) DataDirectory.close(disk);
            throw refused;
        }
    }

    public Storage storage() {
        return tables.storage();
    }

    /// Applies the log up to index `through` to the tables in memory. The files stay unchanged.
    public void apply(long through) throws IOException {
        LogReplay.apply(log, recovered, storage(),
                new Machine(storage(), RedisCommands.ALL), through);
    }

    /// Lets the log of a new cluster begin behind its tables, which must be durable.
    void restartLog() throws IOException {
        log.restart(new Position(Math.max(1, recovered.last().term()), storage().appliedIndex()),
                recovered.memberships().getLast());
    }

    /// Returns an upper limit for the bytes that the rest of the log adds to the files of the
    /// tables.
    long bytesToApply() throws IOException {
        if (tables.disk() != null) return 0;
        long bytes = 0;
        for (long next = storage().appliedIndex() + 1; next <= recovered.last().index();) {
            for (var entry : log.read(next, READ_BYTES)) {
                bytes += entry.payload().length;
                next = entry.index() + 1;
            }
        }
        return bytes;
    }

    /// Returns about how many bytes in-memory tables need when they are saved; 0 for tables on
    /// disk.
    long bytesToSave() {
        if (tables.disk() == null) return 0;
        long[] bytes = {0};
        try (var all = storage().view()) {
            all.scan(Bytes.EMPTY, (key, value) -> {
                bytes[0] += ROW_BYTES + key.length() + value.value().length();
                return true;
            });
        }
        return bytes[0];
    }

    /// Describes the state that the tables have now.
    public SnapshotHead head() throws IOException {
        var storage = storage();
        return new SnapshotHead(positionOf(storage.appliedIndex()).term(),
                log.membershipAt(storage.appliedIndex()), storage.metadata());
    }

    private Position positionOf(long applied) {
        Position start = recovered.base();
        for (var each : recovered.termStarts()) {
            if (each.index() <= applied) start = each;
        }
        return new Position(start.term(), applied);
    }

    /// Returns the last index that this node knows to be committed. If it is the only voter, that
    /// is its last entry.
    public long committedThrough() {
        var list = lastMembership();
        boolean alone = list.voters().size() == 1 && list.isVoter(identity.node());
        return alone ? recovered.last().index() : recovered.commitIndex();
    }

    /// The latest membership in the log, committed or not.
    public Membership lastMembership() {
        return Membership.decode(recovered.memberships().getLast().payload());
    }

    /// Returns this node's entry in the latest membership that lists it, because it may have been
    /// removed since. Null if no membership in the log lists it.
    @Nullable
    Member self() throws IOException {
        var history = MemberHistory.read(log, recovered, identity.node(), 1);
        return history.isEmpty() ? null : history.getFirst();
    }

    /// Returns the membership of the new cluster if the tables were already converted for one, else
    /// null.
    @Nullable
    Membership newClusterMembership() {
        if (storage().origin().length() == 0) return null;
        var list = Membership.decode(
                SnapshotHead.decode(storage().origin()).membership().payload());
        return list.cluster().equals(identity.cluster()) ? null : list;
    }

    /// Closes the log and the tables. The log directory stays locked until [#close].
    void closeFiles() throws IOException {
        if (areFilesClosed) return;
        areFilesClosed = true;
        try {
            log.close();
        } finally {
            tables.close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            closeFiles();
        } finally {
            DataDirectory.close(disk);
        }
    }
}
