package org.bellwether.api;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// The interface of the store.
///
/// *Threads.* All methods are called on the node's event loop. Every reply comes on that loop, exactly once, possibly
/// before the method returns. Callers on other threads use [StoreFutures].
/// *Durability.* [Outcome.Applied] for a write means that a majority of voters has it on disk. [Outcome.Accepted],
/// which requires [Ack#LEADER], means that the leader has it on disk.
/// *Failure.* The methods do not throw; every failure is an [Outcome].
public interface KeyValueStore {
    /// Applies a command on all nodes. A node that does not lead forwards it to the leader once.
    ///
    /// A [Command.Put] can have a value of up to [Limits#STRING_BYTES_MAX]. A write that sets or returns a value above
    /// [Limits#valueBytesMax] takes several steps, so later writes can overtake it, and it waits for a majority at least.
    ///
    /// @param timeout how long the caller waits. Then the outcome is [Outcome.Unknown] if the command may have been
    ///                appended, otherwise [Outcome.Overloaded]
    void write(Command command, Ack ack, Duration timeout, Consumer<? super Outcome> reply);

    /// Applies a command with [Ack#QUORUM].
    default void write(Command command, Duration timeout, Consumer<? super Outcome> reply) {
        write(command, Ack.QUORUM, timeout, reply);
    }

    /// Reads with the given consistency. The outcome is never [Outcome.Unknown], because a read changes nothing.
    ///
    /// @param reply may be a [ReadCaller]
    void read(Read read, Consistency consistency, Duration timeout,
            Consumer<? super Outcome> reply);

    /// Reads the values of several keys at one moment. The response is a [Result.Batch] with the result of a
    /// [Read.Get] for each key.
    ///
    /// @param keys  any number; they are looked up without a pause
    /// @param reply limits the size of the response by [ReadCaller#refusal(long)]
    default void readAll(List<Bytes> keys, Consistency consistency, Duration timeout,
            ReadCaller reply) {
        read(new Read.GetMany(keys), consistency, timeout, reply);
    }

    /// Like [#readAll(List, Consistency, Duration, ReadCaller)], in any database.
    ///
    /// @param getMany contains a [Read.GetMany]
    default void readAll(Read.InDatabase getMany, Consistency consistency, Duration timeout,
            ReadCaller reply) {
        read(getMany, consistency, timeout, reply);
    }

    /// Replies when this node's data is as recent as a read with this consistency requires. It reads
    /// no key.
    default void awaitCaughtUp(Consistency consistency, Duration timeout,
            Consumer<? super Outcome> reply) {
        final class Caller implements ReadCaller, PatientCaller {
            @Override
            public long patienceNanos() {
                return PatientCaller.patienceOf(reply);
            }

            @Override
            public void accept(Outcome outcome) {
                reply.accept(outcome);
            }

            @Override
            public @Nullable Outcome refusal() {
                return null;
            }
        }
        readAll(List.of(), consistency, timeout, new Caller());
    }

    /// Performs a blocking command of Redis as soon as it finds data. Calls that take elements are served in the order in which
    /// they began, on all nodes together. A call waits through changes of the leader, and writes to the log only to take an element.
    ///
    /// The response is that of a [StoreCall], and [Result.Absent] at the end of the call's own timeout. The outcome is
    /// [Outcome.Unknown] only if the leader was lost while it took an element for the call.
    ///
    /// @param consistency of the first read of `XREAD`; all other calls are linearizable at their start
    default Wait await(WaitingCall call, Consistency consistency,
            Consumer<? super Outcome> reply) {
        reply.accept(new Outcome.Overloaded(Outcome.Busy.NOT_READY, "this store cannot wait"));
        return Wait.ENDED;
    }

    /// Announces that single reads of these keys follow at once, in this order, which this node answers from its own
    /// data. This is only a hint for performance.
    void expect(List<Bytes> keys);

    /// Opens a listing of the keys that start with a prefix, as of one moment. The caller must close it.
    ///
    /// @param consistency of the moment, as for a read
    /// @param refused     called instead, with the outcome of that read. Stores that were written before this
    ///                    method refuse every listing
    default void list(Bytes prefix, Consistency consistency, Duration timeout,
            Consumer<? super Listing> opened, Consumer<? super Outcome> refused) {
        refused.accept(new Outcome.Overloaded(Outcome.Busy.NOT_READY, "this store lists no keys"));
    }

    /// Starts a backup of this node's own data, which is as recent as a local read. The caller must close it.
    ///
    /// @return null if this node is not ready, or too many backups are being read; see [#backupRefusal]
    @Nullable
    Backup backup();

    /// Like [#backup], but with the keys of the cluster's CAs, for a caller that encrypts it.
    default @Nullable Backup backupWithCaKeys() {
        return backup();
    }

    /// Returns why [#backup] has just returned null; null if it would start a backup now, or the store does not say.
    default Outcome.@Nullable Overloaded backupRefusal() {
        var why = node().notReady();
        return why == null ? null : new Outcome.Overloaded(Outcome.Busy.NOT_READY, why);
    }

    /// Opens this node's data at the state of one log entry, to compare it with other nodes. This node must not have
    /// applied a later entry.
    ///
    /// @param timeout how long to wait until this node has applied the entry
    /// @param refused called instead, with the reason, if that is impossible
    void compare(long index, Duration timeout, Consumer<? super Comparison> opened,
            Consumer<String> refused);

    /// Returns the current state of this node. It is cheap enough to call for every response.
    NodeView node();

    /// Returns the newest applied revision that is on this node's own disk. The later ones are on
    /// the disks of a majority of the voters.
    default Revision syncedRevision() {
        return node().revision();
    }

    /// Returns whether this node's stalled disk keeps it from applying what the others commit.
    default boolean isBlockedByDisk() {
        return false;
    }

    /// Runs a task once this node's own disk has all writes that the node has applied by now. That
    /// may be at once, and is never if the node stops first. The caller limits its waiting tasks.
    default void awaitSynced(Runnable task) {
        task.run();
    }

    /// Returns the state of all nodes, as this node sees them.
    ClusterView cluster();

    /// Returns the latest events that this node saw, at most [Limits#EVENTS_MAX], the newest last.
    ///
    /// @param after return only events with a larger number
    List<ClusterEvent> events(long after);

    /// Returns the current time by the leader's wall clock, as this node estimates it, in milliseconds since 1970.
    /// [Versioned#expires] refers to it. Applied entries may be slightly behind it.
    long clusterMillis();

    /// Returns the cluster's security settings, as far as this node has applied them.
    default SecurityRecord security() {
        return SecurityRecord.NONE;
    }

    /// Returns the scripts in the cluster's membership, as far as this node has applied them.
    default ScriptRecord scripts() {
        return ScriptRecord.NONE;
    }

    /// Returns all changes of the scripts in this node's tables since a version, as one. That may
    /// read from the disk.
    ///
    /// @param version 0 if the caller knows none
    /// @param length  of the content in that version
    /// @return null if the tables have that version
    default @Nullable ScriptEdit scriptsAfter(long version, int length) {
        return null;
    }

    /// Returns the limits for requests.
    Limits limits();

    /// Returns the limits that writes are checked against at this moment. They follow the memory of
    /// the smallest member; see [Limits#forHeapOf].
    default Limits writeLimits() {
        return limits();
    }

    /// Returns for how long this node has seen no progress of a quorum; see [PatientCaller].
    default long stalledNanos() {
        return Long.MAX_VALUE;
    }

    /// Returns the cluster's settings, as far as this node has applied them. A [SettingsEdit] changes
    /// them.
    default Settings settings() {
        return Settings.DEFAULT;
    }

    /// Returns whether the changes of all these keys are kept, as far as this node has applied the log.
    default HistoryState historyOf(KeyRange range) {
        return HistoryState.FORBIDDEN;
    }

    /// Returns whether a lease belongs to a user, as far as this node has applied the log.
    default boolean isLeaseOf(long id, String user) {
        return false;
    }

    /// Returns figures about the keys; null if this store has none.
    default @Nullable KeyStatistics statistics() {
        return null;
    }
}
