package org.bellwether.node.log;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.log.LogStore;
import org.bellwether.log.Recovered;
import org.bellwether.machine.Machine;
import org.bellwether.node.log.MismatchedTablesException.Kind;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Membership;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.StorageFullException;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;

/// Applies the log to the tables of a node that is not running, and checks that both belong
/// together.
public final class LogReplay {
    private static final int READ_BYTES = 1 << 20;
    private static final Duration RETRY = Duration.ofMillis(10);
    /// Longer than the tables need to merge files on a slow disk: they accept no entry meanwhile.
    private static final Duration STALL_MAX = Duration.ofMinutes(5);

    private LogReplay() {}

    /// Returns the snapshot in the tables if the log must restart there, because the node stopped
    /// right after it had installed the snapshot. Otherwise returns null.
    ///
    /// @throws MismatchedTablesException if the tables belong to another cluster
    static @Nullable SnapshotHead snapshotAheadOf(Recovered recovered, Bytes encodedOrigin) {
        if (encodedOrigin.equals(Bytes.EMPTY)) return null;
        var origin = SnapshotHead.decode(encodedOrigin);

        var ours = clusterOf(recovered.memberships().getFirst());
        var theirs = clusterOf(origin.membership());
        if (!ours.equals(theirs)) {
            throw new MismatchedTablesException(Kind.OF_ANOTHER_CLUSTER,
                    "the stored data belongs to cluster " + theirs
                            + ", but the log belongs to cluster " + ours);
        }
        boolean ahead = origin.position().index() > recovered.base().index()
                && !recovered.holds(origin.position());
        return ahead ? origin : null;
    }

    static ClusterId clusterOf(Entry membership) {
        return Membership.decode(membership.payload()).cluster();
    }

    /// @throws MismatchedTablesException if the log begins after the last entry that the tables
    ///         have applied
    static void requireLogReachesBackTo(Recovered recovered, long applied) {
        if (applied < recovered.base().index()) {
            throw new MismatchedTablesException(Kind.BEHIND,
                    "the storage engine has applied entry " + applied
                            + ", but the log begins after " + recovered.base()
                            + ": the data does not belong to this log");
        }
    }

    /// @throws MismatchedTablesException if the tables have applied entries that the log does not
    ///         have
    static void requireLogHolds(Recovered recovered, long applied) {
        if (applied > recovered.last().index()) {
            throw new MismatchedTablesException(Kind.AHEAD,
                    "the storage engine has applied entry " + applied
                            + ", but the log ends at " + recovered.last());
        }
    }

    /// Checks what a start would, without opening the tables.
    ///
    /// @param origin as in [Storage#origin]
    /// @throws MismatchedTablesException if the tables do not belong to this log
    public static void requireMatch(Recovered recovered, long applied, Bytes origin) {
        if (snapshotAheadOf(recovered, origin) != null) return;
        requireLogReachesBackTo(recovered, applied);
        requireLogHolds(recovered, applied);
    }

    /// Applies the entries up to `through`, or all. Makes nothing durable. Waits while the storage
    /// is [congested][Storage#isCongested], because a long log is larger than its memory.
    ///
    /// @param log     must be open
    /// @param machine works on `storage`
    /// @throws MismatchedTablesException if the tables do not belong to this log
    /// @throws StorageFullException      if the storage has no space for the rest
    /// @throws StorageBehindException    if the storage has accepted no entry for five minutes
    public static void apply(LogStore log, Recovered recovered, Storage storage, Machine machine,
            long through)
            throws IOException {
        apply(log, recovered, machine, through, new Congestion(storage));
    }

    static void apply(LogStore log, Recovered recovered, Machine machine, long through,
            Congestion congestion)
            throws IOException {
        var storage = congestion.storage;
        if (snapshotAheadOf(recovered, storage.origin()) != null) return;
        requireLogReachesBackTo(recovered, storage.appliedIndex());
        long end = Math.min(through, recovered.last().index());
        while (storage.appliedIndex() < end) {
            congestion.awaitEnd();
            var entries = log.read(storage.appliedIndex() + 1, READ_BYTES);
            if (entries.isEmpty())
                throw new IOException("the log has lost entry " + (storage.appliedIndex() + 1));
            try {
                for (var entry : entries) {
                    if (entry.index() > end) break;
                    apply(machine, entry);
                }
            } catch (StorageBehindException behind) {
                // The entry was not applied and is read again.
                congestion.pause();
            }
        }
    }

    static void apply(Machine machine, Entry entry) {
        if (entry.kind() == Entry.Kind.COMMANDS)
            machine.apply(entry.index(), entry.payload());
        else
            machine.skip(entry.index());
    }

    /// Waits while a storage is congested, and gives up if it makes no progress.
    static final class Congestion {
        private final Storage storage;
        private final Sleep sleep;
        private long applied;
        /// Since the last applied entry.
        private int pauses;

        @FunctionalInterface
        interface Sleep {
            void sleep() throws InterruptedException;
        }

        Congestion(Storage storage) {
            this(storage, () -> Thread.sleep(RETRY));
        }

        /// @param sleep waits for 10 ms
        Congestion(Storage storage, Sleep sleep) {
            this.storage = storage;
            this.sleep = sleep;
        }

        void awaitEnd() throws IOException {
            while (storage.isCongested()) {
                if (storage.isFull())
                    throw new StorageFullException("the storage engine is out of space");
                pause();
            }
        }

        void pause() throws IOException {
            if (storage.appliedIndex() != applied) pauses = 0;
            applied = storage.appliedIndex();
            if (++pauses > STALL_MAX.dividedBy(RETRY)) {
                throw new StorageBehindException(
                        "the storage engine is behind with its disk writes and has applied no entry "
                                + "for " + STALL_MAX.toMinutes()
                                + " minutes. Check the storage engine's disk");
            }
            try {
                sleep.sleep();
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while the log was applied");
            }
        }
    }
}
