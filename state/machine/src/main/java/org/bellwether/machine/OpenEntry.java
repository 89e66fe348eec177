package org.bellwether.machine;

import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Revision;
import org.bellwether.api.Settings;
import org.bellwether.api.StoreRequest;
import org.bellwether.contract.KeySelection;
import org.bellwether.contract.NodeLimits;
import org.bellwether.contract.ProgramRunner;
import org.bellwether.contract.Quota;
import org.bellwether.contract.request.RequestDescription;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.machine.call.CallRunner;
import org.bellwether.machine.history.FeedStates;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.ChangeNotifier;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.OutcomeRows;
import org.bellwether.machine.mutation.Journal;
import org.bellwether.machine.mutation.JournalReader;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.mutation.PieceReader;
import org.bellwether.machine.redelivery.PollFinder;
import org.bellwether.machine.redelivery.WorkerSigns;
import org.bellwether.machine.removals.HiddenChanges;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.machine.scope.Poll;
import org.bellwether.machine.scope.Take;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.machine.tree.Work;
import org.bellwether.machine.tree.WorkLimitException;
import org.bellwether.machine.views.StoredKey;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// The entry that the leader is making: it executes writes on the [Layers], one after the other, and
/// records their mutations (ADR 21).
///
/// A write is whole or absent. To take one back, the entry drops all its changed rows, and replays the
/// mutations before that write, as a replica does. That needs no undo log, and covers revisions, IDs
/// of blocks and events too. The entry takes no more writes then, so each is replayed once at most.
public final class OpenEntry {
    /// The loop commits a layer of so many rows in some milliseconds. [Layers] compares changes by
    /// identity, so a layer must also be too small to have packed rows.
    private static final int LAYER_ROWS_MAX = 32 * 1024;

    /// The steps of calls and timers that take as long as the removal of a small key.
    private static final int STEPS_PER_REMOVAL = 800;

    private final RunningEntry.Start start;
    private final CommitMetadata before;
    private final Stamp now;
    private final WriteLimits limits;
    private final WriteHost host;
    private final PollFinder pollFinder;
    private final WorkerSigns workerSigns;
    private final Journal journal;
    private final ChangedKeyspace keyspace;
    private final CommandExecutor execution;
    private final Work work;
    private final CallRunner calls;
    /// Has the limits of reads on the event loop.
    private final CallRunner readCalls;
    private long lastStart;
    private long rowWritesBefore;
    private Revision revisionBefore = Revision.NONE;
    private long replyBytes;
    private long scriptBytes;
    private boolean hasOnlyRemoved = true;
    private boolean hasGrown;
    private boolean hasMoved;
    private boolean hasLeftJobs;
    private List<Take> takes = List.of();
    private @Nullable UsedKeys usedKeys;
    private @Nullable Consumer<Command> guard;
    private boolean isTick;
    private boolean isSpoiled;
    private @Nullable ChangedKeyspace finalRows;
    private boolean isFinalReadOver;
    private UnreadableRows unreadable = new UnreadableRows();
    private @Nullable Executed finished;

    /// The result of an entry.
    ///
    /// @param mutations in pieces of [WriteLimits#pieceBytes]
    /// @param layer     null if the entry is large. The leader then applies it as a replica does, off
    ///                  the loop, and needs no memory for its rows meanwhile
    public record Executed(Stamp stamp, List<byte[]> mutations, long bytes,
            @Nullable FinishedEntry layer) {}

    /// @param commandBytesMax the memory that one command may collect
    OpenEntry(RunningEntry.Start start, Stamp stamp, WriteLimits limits, WriteHost host,
            long commandBytesMax) {
        this.start = start;
        this.before = start.rows().metadata();
        this.now = EntryClocks.after(start.rows(), stamp, before.version());
        this.limits = limits;
        this.host = host;
        this.pollFinder = new PollFinder(now, start.calls());
        this.workerSigns = new WorkerSigns(start.calls());
        this.work = new Work(Long.MAX_VALUE, Long.MAX_VALUE, host.budget());
        this.journal = new Journal(limits.pieceBytes());
        this.keyspace = newKeyspace(new MeteredRows(start.rows(), work));
        this.calls = CallRunner.forLeader(start.calls(), start.limits(), limits.bytesMax(),
                limits.rowBytesMax(), journal,
                host.budget());
        calls.setHeldBytesMax(Math.max(commandBytesMax, limits.rowBytesMax()));
        journal.drawOn(host.budget());
        host.budget().countMemory(() -> heldBytes() + bytes() + scriptBytes);
        this.execution = new CommandExecutor(keyspace, calls, journal, limits.bytesMax());
        execution.keys().countWorkIn(work);
        this.readCalls = new CallRunner(start.calls(), start.limits(), host.budget());
    }

    /// Lets watches notice the changes of earlier entries, which belong to the loop.
    OpenEntry watchingWith(HiddenChanges earlier) {
        keyspace.watchWith(
                (key, isAbsent) -> host.withLoop(() -> earlier.lastHiddenChange(key, isAbsent)));
        return this;
    }

    OpenEntry tolerating(UnreadableRows rows) {
        unreadable = rows;
        return this;
    }

    private Outcome refuseUnreadable(CorruptStorageException corrupt) {
        unreadable.tolerate(corrupt);
        return new Outcome.Refused(new Refusal.Rejected(
                "ERR the stored data of this key is corrupt; the node's log says more"));
    }

    private ChangedKeyspace newKeyspace(RowReader rows) {
        return ChangedKeyspace.forMutations(rows, start.catalog(), now,
                new ChangeNotifier(start.interest(), now));
    }

    /// Executes a write. If it exceeds a limit, it is refused and taken back.
    ///
    /// @throws TurnOverException if it has used up the host's budget; it is taken back then
    public Outcome perform(Command command, ProgramRunner runner) {
        begin();
        journal.beginWrite(limits.bytesMax(), limits.rowsMax());
        var write = new AtomicWrite(this, execution, keyspace, limits, host, work);
        try {
            var outcome = write.perform(command, runner);
            takes = write.takes();
            if (write.isDiscarded()) takeBack();
            hasOnlyRemoved = write.hasOnlyRemoved();
            hasGrown = write.hasGrown();
            hasMoved = write.hasMoved();
            hasLeftJobs = !takes.isEmpty() && exists(takes.getFirst().key());
            replyBytes += outcome.valueBytes();
            return outcome;
        } catch (WorkLimitException tooMuch) {
            takeBack();
            return new Outcome.Refused(tooMuch.refusal());
        } catch (CorruptStorageException corrupt) {
            takeBack();
            return refuseUnreadable(corrupt);
        } catch (TurnOverException | StorageException interrupted) {
            takeBack();
            throw interrupted;
        } catch (RuntimeException bug) {
            takeBack();
            return new Outcome.Refused(new Refusal.Rejected(
                    "ERR the write has failed because of a bug, and changed nothing: " + bug));
        }
    }

    /// Answers a read after the writes so far. It counts as the last write, and as one that has
    /// changed nothing. A large string is refused with [Refusal.OverLimit].
    ///
    /// @throws TurnOverException if it has used up the host's budget
    public Outcome read(Read.Plain read) {
        begin();
        if (usedKeys != null) usedKeys.note(read);
        try {
            var outcome = new KeyReader(keyspace, readCalls).answer(0, read);
            replyBytes += outcome.valueBytes();
            return outcome;
        } catch (CorruptStorageException corrupt) {
            return refuseUnreadable(corrupt);
        }
    }

    /// Answers a read as a node does that has just applied this entry. No write may follow.
    ///
    /// @return null once these reads together have used up the budget of one command
    public @Nullable Outcome readAtEnd(Read.Plain read) {
        if (isFinalReadOver) return null;
        try {
            var outcome = new KeyReader(finalRows(), readCalls).answer(0, read);
            work.addBytes(outcome.valueBytes());
            isFinalReadOver = outcome instanceof Outcome.Refused(Refusal.OverLimit _);
            return outcome;
        } catch (TurnOverException tooSlow) {
            isFinalReadOver = true;
            return null;
        }
    }

    /// Returns a scope to look at collections after the writes so far. It is valid until the next
    /// write, and throws [TurnOverException] when it has used up the budget of one command.
    public CommandScope inspect(int database) {
        host.budget().renew();
        return readCalls.scope(keyspace, database, new Work(Long.MAX_VALUE));
    }

    /// Like [#inspect], for a caller that limits its own time.
    public CommandScope inspectWithoutBudget(int database) {
        var scope = inspect(database);
        host.budget().suspend();
        return scope;
    }

    /// Passes on the changes since the last call, if the machine had a follower when this entry was
    /// opened. They are not committed, and some may have been taken back.
    public void previewChanges(ChangeFeed.Follower follower) {
        keyspace.notifier().preview(follower);
    }

    /// Runs the commands of one write at one revision, so that no watcher sees a part of it.
    Outcome atOneRevision(Supplier<Outcome> commands) {
        if (before.version() < RulesVersion.V7) return commands.get();
        long length = bytes();
        try {
            execution.keys().apply(new Mutation.ShareRevision(true));
            long commandsStart = bytes();
            var outcome = commands.get();
            if (bytes() == commandsStart)
                journal.truncate(length);
            else
                journal.add(new Mutation.ShareRevision(false));
            return outcome;
        } finally {
            keyspace.shareRevision(false);
        }
    }

    /// Deletes the first named rows if they have expired, and runs the timers among them. It must be all
    /// that the entry does.
    public void removeDue(List<Bytes> named) {
        var rowKeys = named.stream().takeWhile(new RemovalSize(start.rows())::add).toList();
        begin();
        isTick = true;
        rowKeys.forEach(this::prolongOverdueOutcome);
        execution.removeDue(keyspace.feeds().fittingInEntry(keyspace.fittingInHistory(rowKeys)));
    }

    /// Estimates the work of removing what the writes have left to expire; after [#removeDue], the
    /// work that this entry has done. The unit is the removal of one small key.
    ///
    /// A timer takes about as many steps to remove elements as calls took to add them. The blocks of
    /// a collection do not count, because each entry removes as much garbage as it adds blocks.
    public long expiryWork() {
        int sign = isTick ? -1 : 1;
        long rows = sign * keyspace.addedExpiringRows();
        // The rows of a flushed database have no deadline, so any new row pays for one of them.
        if (start.catalog().flushedKeys(before.keys()) > 0)
            rows = Math.max(rows, sign * (keyspace.rowCount() - before.keys()));
        long steps = isTick || keyspace.hasChangedTimed() ? calls.steps() : 0;
        return Math.max(0, rows) + Math.ceilDiv(steps, STEPS_PER_REMOVAL);
    }

    /// Its client may still be repeating the write.
    private void prolongOverdueOutcome(Bytes rowKey) {
        var id = OutcomeRows.idIfOverdue(keyspace, rowKey);
        var content = id == null ? null : OutcomeRows.find(keyspace, id);
        if (id == null || content == null) return;
        execution.keys().apply(new Mutation.Remember(id, content,
                keyspace.now().deadlineIn(Limits.ONCE_KEPT.toMillis())));
    }

    /// Evicts keys from the front of the queue, as many as fit. It must be all that the entry does.
    ///
    /// @param chosenBy nothing is evicted if the log has other settings, which may protect the keys
    /// @param bytes    how much to free
    public void evict(Deque<StoredKey> chosen, Settings chosenBy, long bytes) {
        begin();
        if (!keyspace.catalog().settings().actsLike(chosenBy)) return;
        long freed = 0;
        for (int i = 0; i < NodeLimits.EVICTED_KEYS_MAX && freed < bytes && !chosen.isEmpty()
                && !isFull() && keyspace.touchedBytes() < NodeLimits.TURN_WORK_BYTES; i++) {
            var key = chosen.removeFirst();
            long before = bytes();
            execution.evict(key);
            if (bytes() > before) freed += key.size().bytes();
        }
    }

    /// Drops the backlog of a feed. It must be all that the entry does.
    public void giveUpFeed(String name) {
        begin();
        execution.keys().apply(new Mutation.GiveUpFeed(name));
    }

    /// Returns the feeds as they were before this entry.
    public FeedStates feedsBefore() {
        return start.catalog().feeds();
    }

    /// Stores what the leader knows of a queue. No write may follow in this entry.
    ///
    /// @param content empty to forget the queue
    public void noteQueue(Location key, Bytes content) {
        host.budget().suspend();
        journal.beginWrite(Integer.MAX_VALUE, Integer.MAX_VALUE);
        execution.keys().apply(new Mutation.NoteQueue(key, content));
    }

    /// Reports the keys of the following writes. Only for an entry that is made on the loop.
    public void noteKeysIn(UsedKeys used) {
        usedKeys = used;
    }

    /// Sets the check that precedes each command of the following writes, also within a transaction
    /// or a script. It stops a write with a [TurnOverException].
    public OpenEntry guardedBy(@Nullable Consumer<Command> check) {
        guard = check;
        return this;
    }

    void beforeCommand(Command command) {
        if (guard != null) guard.accept(command);
    }

    void onStep(StoreRequest step) {
        if (usedKeys != null) usedKeys.note(step);
        pollFinder.onStep(0, step);
        if (workerSigns.inspectsSteps()) RequestDescription.forEachPart(step, workerSigns::onStep);
    }

    /// Returns the signs of the last write. They are valid until the next one.
    public WorkerSigns workerSigns() {
        return workerSigns;
    }

    /// Whether the first queue from which the last write has taken still exists.
    public boolean hasLeftJobs() {
        return hasLeftJobs;
    }

    private boolean exists(Location key) {
        return keyspace.stored(key.database(), key.key()) != null;
    }

    /// Returns the polls of the last write. The list is valid until the next one.
    public List<Poll> polls() {
        return pollFinder.polls();
    }

    /// Whether the last write has added data, and not only removed, renamed or timed keys.
    public boolean hasGrown() {
        return hasGrown && hasChanged();
    }

    /// Whether a quota may refuse the last write: it has added data, or has moved some.
    public boolean isLimitedByQuotas() {
        return (hasGrown || hasMoved) && hasChanged();
    }

    /// See [QuotaMeter#ofWrite].
    public Map<Quota, Long> quotasOfWrite() {
        return hasChanged() ? keyspace.quotas().ofWrite() : Collections.emptyMap();
    }

    /// Returns the size of some keys with the writes so far, as their quota counts it.
    ///
    /// @param sizeBefore returns it without this entry, for the spaces in a catalog
    public long sizeOf(KeySelection keys, ToLongFunction<Catalog> sizeBefore) {
        var catalog = keyspace.catalog();
        return (keyspace.isCleared() ? 0 : sizeBefore.applyAsLong(catalog))
                + keyspace.quotas().countedGrowth(keys);
    }

    /// Returns what the last write has taken from queues, or has returned to them.
    public List<Take> takes() {
        return takes;
    }

    private void begin() {
        if (isSpoiled) throw new IllegalStateException("a write was taken back");
        lastStart = journal.length();
        rowWritesBefore = writes();
        revisionBefore = keyspace.revision();
        hasOnlyRemoved = true;
        takes = List.of();
        host.budget().renew();
        scriptBytes = 0;
        pollFinder.clear();
        workerSigns.clear();
        keyspace.quotas().beginWrite();
    }

    /// Sets the memory of the running script or transaction, beside its changes.
    void setScriptBytes(long bytes) {
        scriptBytes = bytes;
    }

    private long writes() {
        return keyspace.rowWrites() + keyspace.notifier().size() + keyspace.revision().number();
    }

    /// Takes the last write back.
    public void takeBack() {
        isSpoiled |= writes() != rowWritesBefore;
        journal.truncate(lastStart);
        hasOnlyRemoved = true;
        takes = List.of();
    }

    /// Whether the last write has added nothing but what removes data.
    public boolean hasOnlyRemoved() {
        return hasOnlyRemoved;
    }

    /// Whether the last write has added mutations.
    public boolean hasChanged() {
        return bytes() > lastStart;
    }

    /// Whether a write that had changed rows was taken back, which ends the entry.
    public boolean isSpoiled() {
        return isSpoiled;
    }

    /// Whether further writes belong into the next entry.
    public boolean isFull() {
        return isSpoiled || bytes() >= limits.pieceBytes()
                || heldBytes() >= NodeLimits.ENTRY_WORK_BYTES;
    }

    /// Whether the entry must be appended: it has mutations, or its time has decided an outcome.
    public boolean isNeeded() {
        return bytes() > 0 || keyspace.hasSeenTime();
    }

    /// Whether the mutations are too large for one entry of the log.
    public boolean needsPieces() {
        return bytes() > Math.min(4L * limits.pieceBytes(),
                start.limits().entryBytesMax() - MutationPayload.HEADER_BYTES);
    }

    /// See [Stamp#clockMillis].
    public long clockMillis() {
        return now.clockMillis();
    }

    /// Returns the revision after the last write.
    public Revision revision() {
        return isSpoiled ? revisionBefore : keyspace.revision();
    }

    /// Returns the size of the mutations.
    public long bytes() {
        return journal.length();
    }

    /// Returns the size of the last write's mutations.
    public long writeBytes() {
        return bytes() - lastStart;
    }

    /// Estimates the memory of the changed rows.
    public long rowBytes() {
        return keyspace.rowHeapBytes();
    }

    /// Estimates the memory of the changed rows, the events and the replies.
    public long heldBytes() {
        return keyspace.heapBytes() + replyBytes;
    }

    /// Does the work of [#finish] now, while this thread can still read rows.
    public void prepare() {
        finished = finish();
    }

    /// Ends the entry. It reads rows without a budget.
    public Executed finish() {
        if (finished != null) return finished;
        var mutations = journal.pieces();
        if (needsPieces() || !isSpoiled && keyspace.changedRows() > LAYER_ROWS_MAX)
            return new Executed(now, mutations, bytes(), null);
        long length = bytes();
        return new Executed(now, mutations, length, layer().replayableFrom(
                () -> new JournalReader(new PieceReader(mutations.iterator(), length))));
    }

    /// Ends the entry, and returns its rows, however many they are.
    FinishedEntry layer() {
        var rows = finalRows();
        host.budget().suspend();
        return FinishedEntry.of(before, rows, before.version(), isTick);
    }

    /// Returns the rows without those of a write that was taken back.
    private ChangedKeyspace finalRows() {
        if (finalRows == null) {
            host.budget().suspend();
            finalRows = isSpoiled ? replayed(journal.pieces()) : keyspace;
            host.budget().renew();
        }
        return finalRows;
    }

    private ChangedKeyspace replayed(List<byte[]> mutations) {
        var rows = newKeyspace(start.rows());
        var replay = new MutationReplay(rows, start.rows(),
                new JournalReader(new PieceReader(mutations.iterator(), bytes())),
                new Work(Long.MAX_VALUE));
        while (replay.applyNext()) {
            // Each call has applied a command.
        }
        return rows;
    }
}
