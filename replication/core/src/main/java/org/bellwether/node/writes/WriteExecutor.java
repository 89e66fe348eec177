package org.bellwether.node.writes;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.machine.Layers;
import org.bellwether.machine.Machine;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.WriteLimits;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;
import org.bellwether.machine.keyspace.StoredKey;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.memory.MemoryClaim;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.config.Slicing;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.queues.QueueMonitor;
import org.bellwether.node.requests.AppendedEntry;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.state.Eviction;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.jspecify.annotations.Nullable;

/// Executes the waiting writes on the leader, each once and in their order, and appends their
/// mutations (ADR 21). It lives for one term.
///
/// A write runs on the loop. If that takes too long, it starts again as an [OffLoopWrite]. If its
/// mutations are too large for an entry, they become a [PiecedEntry]. Later writes wait meanwhile;
/// heartbeats and reads go on.
final class WriteExecutor implements EntryMaker {
    private static final long TURN_NANOS = Limits.TURN_CALL_TIME.toNanos();
    /// Decoding a larger command takes too long for the loop.
    static final int LOOP_COMMAND_BYTES_MAX = 2 * 1024 * 1024;
    private static final int TURN_PIECES_MAX = 4;
    /// For so long after a large write, congested storage counts as a part of that write.
    private static final long STORING_NANOS = Duration.ofSeconds(5).toNanos();
    private static final Outcome KILLED = new Outcome.Refused(
            new Refusal.Rejected("ERR Script killed by user with SCRIPT KILL..."));
    private static final Outcome LEASE_LASTS = new Outcome.Refused(
            new Refusal.Conflict("the time of the lease is not over"));
    private static final Outcome LATE = new Outcome.Overloaded(Busy.FULL,
            "the leader did not finish the write in time");

    private final Parts parts;
    private final Machine machine;
    private final Storage storage;
    private final NodeContext context;
    private final Loop loop;
    private final LeaderTerm leading;
    private final LayeredLog log;
    private final SpaceCheck space;
    private final LeaseTimers leases;
    private final ReceiptWriter receipts;
    private final UploadTurn uploads;
    private final DeferredEntries deferred = new DeferredEntries();
    private @Nullable OffLoopWrite running;
    private @Nullable PiecedEntry pieces;
    /// Long programs come in series, as in a batch job. A try on the loop would be wasted for each.
    private boolean expectsLong;
    /// Whether the loop must serve its connections before this goes on.
    private boolean isResting;
    private boolean waitsForEviction;
    private long busyNanos;
    private long busySinceNanos;
    private long storingUntilNanos;

    /// What outlives a term.
    record Parts(NodeSettings settings, Slicing slicing, Loop loop, LocalState state,
            NodeContext context, Inbox inbox, AppendedWrites appended, UnchangedWrites unchanged,
            ForwardReplies replies, WriteSafeguards safeguards, Eviction eviction,
            QueueMonitor queues, LongSupplier wallMillis) {}

    WriteExecutor(Parts parts, Raft core, LeaderTerm leading) {
        this.parts = parts;
        this.machine = parts.state.machine();
        this.storage = parts.state.storage();
        this.context = parts.context;
        this.loop = parts.loop;
        this.leading = leading;
        this.log = new LayeredLog(parts.state, context, core, parts.safeguards, parts.eviction);
        this.space = new SpaceCheck(context, storage);
        var confirmingMillis = parts.safeguards.confirmingMillis(loop::nanoTime, parts.wallMillis);
        this.leases = new LeaseTimers(machine, new LeaseClock(loop::nanoTime, confirmingMillis),
                parts.safeguards);
        this.uploads = new UploadTurn(parts.inbox, this::rest);
        this.receipts = new ReceiptWriter(parts.settings.limits());
        this.busySinceNanos = loop.nanoTime();
        this.storingUntilNanos = busySinceNanos;
    }

    LeaseTimers leases() {
        return leases;
    }

    ReceiptWriter receipts() {
        return receipts;
    }

    /// Whether a long or a large write is under way.
    boolean isBusy() {
        return running != null || pieces != null;
    }

    long pieceBytes() {
        return pieces == null ? 0 : pieces.leftBytes();
    }

    boolean isReady() {
        return !isBusy() && log.isComplete();
    }

    /// Returns the memory of the writes that are executed and not answered.
    private long pendingBytes() {
        return parts.appended.work() + parts.unchanged.bytes();
    }

    /// Executes waiting writes for one entry. [SpaceCheck] measures each, so the reserve is unused.
    @Override
    public boolean appendWrites(Raft core, boolean onlyForwarded, @Nullable ReservedSpace reserve) {
        // The replies of this turn count for the back-pressure too.
        parts.replies.send();
        if (context.awaitsReplies() || !isReady() || isResting
                || pendingBytes() >= parts.settings.limits().uncommittedBytesMax())
            return false;
        if (appendDeferred(core) || !makeRoom(core, false)) return false;
        var taken = take(onlyForwarded);
        if (taken.isEmpty()) return false;
        long began = loop.nanoTime();
        var executed = new ExecutedWrites();
        if (answerUnrun(taken.getFirst())) {
            taken.removeFirst();
        } else if (isLong(taken.getFirst())) {
            if (!onlyForwarded && !taken.getFirst().command.isPiece && uploads.delays(taken, began))
                return false;
            start(taken.removeFirst(), new MemoryClaim(context.memory()));
            parts.inbox.putFirst(taken);
            return true;
        }
        var entry = openOnLoop(leading.stamp(), parts.slicing.budget(loop));
        entry.noteKeysIn(machine.usedKeys());
        boolean hasRoom = space.hasRoom();
        boolean isOver = false;
        while (!taken.isEmpty() && perform(entry, taken.getFirst(), executed, hasRoom)) {
            taken.removeFirst();
            isOver = loop.nanoTime() - began >= TURN_NANOS;
            if (isOver || entry.isFull() || receipts.isFull(executed)) break;
            if (taken.isEmpty()) taken = take(onlyForwarded);
        }
        parts.inbox.putFirst(taken);
        busyNanos += loop.nanoTime() - began;
        // A write that waits for memory gets its next turn when an entry is applied.
        boolean waitsForMemory = executed.isEmpty() && !taken.isEmpty()
                && !isLong(taken.getFirst()) && pendingBytes() > 0;
        if (!waitsForMemory && (isOver || !taken.isEmpty() || !parts.inbox.isEmpty())) rest();
        // A new queue is stored with its first pop, so that no failover comes between the two.
        if (hasRoom && entry.isNeeded()) parts.queues.saveIn(entry);
        append(core, entry, executed);
        return !executed.isEmpty();
    }

    /// Takes the next few writes, and prefetches their rows.
    private Deque<PendingWrite> take(boolean onlyForwarded) {
        int[] left = {RowReader.PREFETCH_MAX};
        Predicate<PendingWrite> fits = write -> {
            if (write.isLoading || write.command.change != null) left[0] = 0;
            return left[0]-- > 0;
        };
        var taken = onlyForwarded
                ? parts.inbox.takeForwardedWhile(fits)
                : parts.inbox.takeWhile(fits);
        if (taken.size() > 1) {
            var keys = new ArrayList<Bytes>(taken.size());
            for (var write : taken) {
                var command = write.command.ifSmall();
                if (command != null) keys.addAll(command.keys());
            }
            storage.prefetch(keys);
        }
        return new ArrayDeque<>(taken);
    }

    private boolean isLong(PendingWrite write) {
        return write.isLong || write.command.isUndecoded
                || write.command.bytes > LOOP_COMMAND_BYTES_MAX
                || expectsLong && write.command.isProgram;
    }

    /// Answers a write that must not run, and returns whether it is one.
    private boolean answerUnrun(PendingWrite write) {
        if (!(write.command.ifSmall() instanceof LeaseEdit.End end) || leases.allows(end))
            return write.dropIfUnwanted(loop);
        write.answer(LEASE_LASTS);
        return true;
    }

    private OpenEntry openOnLoop(Stamp stamp, TurnBudget budget) {
        return machine.open(log.layers(), stamp, limits(), new LoopHost(log.layers(), budget))
                .get();
    }

    private WriteLimits limits() {
        return new WriteLimits(context.writeLimits(),
                Math.min(parts.slicing.pieceBytes(), parts.settings.limits().valueBytesMax()));
    }

    /// @return false if the write must wait for the next entry
    private boolean perform(OpenEntry entry, PendingWrite write, ExecutedWrites executed,
            boolean hasRoom) {
        if (answerUnrun(write)) return true;
        if (isLong(write)) return false;
        Outcome outcome;
        try {
            outcome = entry.perform(write.command.decode(machine.calls()), context.programRunner());
        } catch (TurnOverException tooLong) {
            write.isLong = true;
            return false;
        }
        // The earlier writes of the entry may have freed space, or raised the limit.
        if (mustWaitForMemory(entry, executed)
                || !executed.isEmpty() && space.exceedsMaxmemory(entry)) {
            entry.takeBack();
            return false;
        }
        if (!endExecution(entry, write, outcome, executed, hasRoom)) entry.takeBack();
        return true;
    }

    /// Whether the entry's last write may fit only once the writes before it are applied.
    private boolean mustWaitForMemory(OpenEntry entry, ExecutedWrites before) {
        return (pendingBytes() > 0 || !before.isEmpty())
                && space.isTight(entry, parts.appended.work());
    }

    /// Ends the execution of the entry's last write, whether it ran on the loop or off it. The write
    /// is answered at once, or joins those that wait for the commit.
    ///
    /// @return false if there is no space for its changes, which must be dropped
    private boolean endExecution(OpenEntry entry, PendingWrite write, Outcome outcome,
            ExecutedWrites executed, boolean hasRoom) {
        if (write.command.ifSmall() instanceof LeaseEdit.Renew renewal)
            leases.executed(write, renewal);
        long receiptBytes = receipts.bytesOf(write, outcome, hasRoom);
        var noSpace = space.refusal(entry, write, hasRoom,
                executed.receiptBytes() + receiptBytes);
        if (noSpace != null) {
            write.answer(noSpace);
            return false;
        }
        if (outcome instanceof Outcome.Applied) parts.queues.onWrite(entry);
        // Such a refusal would count as accepted if it waited for its entry.
        boolean isNotAccepted = outcome instanceof Outcome.Overloaded
                || write.ack == Ack.LEADER && outcome instanceof Outcome.Refused;
        if (isNotAccepted || !parts.safeguards.awaitsCommit(outcome)) {
            write.answer(outcome);
        } else {
            boolean describesLease = write.command.ifSmall() instanceof LeaseEdit.Describe;
            executed.add(write, describesLease ? leases.withTimeLeft(outcome) : outcome,
                    receiptBytes);
        }
        return true;
    }

    private void rest() {
        if (isResting) return;
        isResting = true;
        loop.schedule(Duration.ZERO, () -> {
            isResting = false;
            context.scheduleTurn();
        });
    }

    // The way into the log.

    private void append(Raft core, OpenEntry entry, ExecutedWrites executed) {
        if (entry.isNeeded() || executed.needEntry()) {
            appendNeeded(core, entry, executed);
        } else if (!executed.isEmpty()) {
            if (parts.safeguards.logsUnchangedOutcomes()) receipts.keep(executed);
            parts.unchanged.add(core, executed, entry.heldBytes());
        }
    }

    private void appendNeeded(Raft core, OpenEntry entry, ExecutedWrites executed) {
        var finished = entry.finish();
        if (entry.needsPieces() || !receipts.fitBeside(finished.bytes(), executed)) {
            pieces = new PiecedEntry(finished, executed, entry.hasOnlyRemoved());
            busySinceNanos = loop.nanoTime();
            rest();
            return;
        }
        expect(core, executed, entry.heldBytes());
        log.append(core, MutationPayload.whole(finished.stamp(), finished.mutations(),
                receipts.encode(executed, finished.bytes(), space.hasRoom())),
                finished.layer());
    }

    /// Lets callers wait for the next entry.
    private void expect(Raft core, ExecutedWrites executed, long heldBytes) {
        if (executed.isEmpty()) return;
        parts.appended.add(new AppendedEntry(new Position(core.term(), core.last().index() + 1),
                executed.callers(), executed.outcomes(), heldBytes));
    }

    @Override
    public boolean appendRemoval(Raft core, Stamp stamp, List<Bytes> rowKeys) {
        if (!isReady()) {
            deferred.addRemoval(rowKeys);
            return false;
        }
        var entry = openOnLoop(stamp, TurnBudget.unlimited());
        entry.removeDue(rowKeys);
        // Full tables may have no space for pieces.
        if (entry.needsPieces() && rowKeys.size() > 1)
            return appendRemoval(core, stamp, rowKeys.subList(0, rowKeys.size() / 2));
        if (!space.fitsIntoLog(entry.bytes())) return false;
        appendNeeded(core, entry, ExecutedWrites.NONE);
        return true;
    }

    @Override
    public boolean appendMarker(Raft core, byte[] marker) {
        if (isBusy()) return deferred.addMarker(marker);
        log.appendMarker(core, marker);
        return true;
    }

    private void appendQueueNotes(Raft core) {
        if (!parts.queues.hasUnsaved() || !new EndOfLog(core).isOpen() || !space.hasRoom()) return;
        var entry = openOnLoop(leading.stamp(), TurnBudget.unlimited());
        parts.queues.saveIn(entry);
        if (space.fitsIntoLog(entry.bytes())) appendNeeded(core, entry, ExecutedWrites.NONE);
    }

    /// @return whether this turn is used up
    private boolean appendDeferred(Raft core) {
        var marker = deferred.takeMarker();
        var rowKeys = marker == null ? deferred.takeRemoval(log.layers(), leading::stamp) : null;
        if (marker == null && rowKeys == null) return false;
        rest();
        if (rowKeys != null) appendRemoval(core, leading.stamp(), rowKeys);
        if (marker != null && space.hasRoom()) log.appendMarker(core, marker);
        return true;
    }

    /// Appends an entry without mutations, whose commit confirms the [UnchangedWrites] also under
    /// the next leader.
    void beforeTransfer(Raft core) {
        if (!parts.unchanged.areLast(core) || !core.acceptsProposals() || !space.hasRoom()) return;
        putBack();
        if (isReady())
            appendNeeded(core, openOnLoop(leading.stamp(), TurnBudget.unlimited()),
                    ExecutedWrites.NONE);
    }

    // The setting `maxmemory`.

    void onTick(Raft core) {
        if (waitsForEviction) context.scheduleTurn();
        makeRoom(core, true);
        appendQueueNotes(core);
    }

    /// @return whether writes may follow
    private boolean makeRoom(Raft core, boolean isTick) {
        var end = new EndOfLog(core);
        if (!end.isOpen()) return false;
        var admission = parts.eviction.makeRoom(end, isTick);
        space.setRefusesGrowth(admission == Eviction.Admission.NO_GROWTH);
        boolean waits = admission == Eviction.Admission.NONE_YET;
        if (waits != waitsForEviction) countBusyTime();
        waitsForEviction = waits;
        return !waits;
    }

    private final class EndOfLog implements Eviction.LogEnd {
        private final Raft core;

        EndOfLog(Raft core) {
            this.core = core;
        }

        @Override
        public boolean isOpen() {
            return context.core() != null && isReady() && core.acceptsProposals()
                    && leading.acceptsWrites(core) && !storage.isCongested();
        }

        @Override
        public Layers layers() {
            return log.layers();
        }

        @Override
        public @Nullable Predicate<Location> knownQueues() {
            return parts.queues.knownQueues();
        }

        @Override
        public long index() {
            return core.last().index();
        }

        @Override
        public Stamp stamp() {
            return leading.stamp();
        }

        @Override
        public long rowBytes(long appliedBytes) {
            return log.rowBytes(appliedBytes);
        }

        @Override
        public void remove(Stamp stamp, List<Bytes> rowKeys) {
            appendRemoval(core, stamp, rowKeys);
        }

        @Override
        public void evict(Deque<StoredKey> chosen, long bytes) {
            var entry = openOnLoop(stamp(), TurnBudget.unlimited());
            entry.evict(chosen, layers().catalog().settings(), bytes);
            if (entry.hasChanged() && space.fitsIntoLog(entry.bytes()))
                appendNeeded(core, entry, ExecutedWrites.NONE);
        }
    }

    // Long and large writes.

    private void start(PendingWrite write, MemoryClaim memory) {
        busySinceNanos = loop.nanoTime();
        write.renewPatience(parts.settings.limits().timeoutMillisMax());
        running = new OffLoopWrite(write, log.layers(), parts.slicing, memory);
        startThread(running);
    }

    /// Each heartbeat and each applied entry tries again if the write must wait for memory.
    private void startThread(OffLoopWrite execution) {
        if (!execution.memory.mayStart(loop.nanoTime())) return;
        execution.start(machine.open(log.layers(), leading.stamp(), limits(), execution),
                machine.calls(), context, loop.nanoTime());
        rest();
    }

    private void repeatOrReject(OffLoopWrite execution) {
        var command = execution.write.command;
        var rejection = execution.memory.rejection(command.isProgram ? "script" : "write",
                command.bytes);
        if (rejection == null) {
            start(execution.write, execution.memory);
        } else {
            stop(execution, rejection);
        }
    }

    /// Appends what came due during a long write, if no write follows that one.
    void onHeartbeat(Raft core) {
        if (isReady() && core.acceptsProposals() && !storage.isCongested()) appendDeferred(core);
    }

    /// Continues a long or a large write, for one turn of the loop.
    void proceed(Raft core) {
        if (isResting) return;
        countBusyTime();
        if (running != null)
            proceed(core, running);
        else if (pieces != null) proceed(core, pieces);
    }

    private void proceed(Raft core, OffLoopWrite execution) {
        if (!execution.hasStarted()) {
            startThread(execution);
            return;
        }
        OffLoopWrite.Done done;
        try {
            done = execution.runSlice();
        } catch (TurnOverException dropped) {
            if (execution.memory.hasFailed()) {
                repeatOrReject(execution);
            } else {
                putBack();
            }
            rest();
            return;
        }
        if (done == null) {
            checkTime(execution);
            rest();
        } else if (core.acceptsProposals() && !storage.isCongested()) {
            finish(core, execution, done);
            rest();
        }
    }

    private void checkTime(OffLoopWrite execution) {
        boolean isProgram = execution.write.command.isProgram;
        long millisMax = isProgram
                ? parts.settings.maintenance().programTime().toMillis()
                : parts.settings.limits().timeoutMillisMax();
        long millis = execution.elapsed(loop.nanoTime()).toMillis();
        if (millis <= millisMax) return;
        stop(execution, new Outcome.Refused(
                new Refusal.OverLimit(isProgram ? "script" : "write", millis, millisMax, "ms")));
    }

    private void stop(OffLoopWrite execution, Outcome outcome) {
        execution.cancel();
        running = null;
        // The outcome shows nothing of the layers.
        execution.write.answer(outcome);
        context.scheduleTurn();
    }

    /// Stops the running program.
    ///
    /// @return false if there is none
    boolean stopProgram() {
        if (running == null || !running.write.command.isProgram) return false;
        stop(running, KILLED);
        return true;
    }

    private void finish(Raft core, OffLoopWrite execution, OffLoopWrite.Done done) {
        if (mustWaitForMemory(done.entry(), ExecutedWrites.NONE)) return;
        running = null;
        execution.cancel();
        expectsLong = execution.wasLong() && execution.write.command.isProgram;
        var executed = new ExecutedWrites();
        if (endExecution(done.entry(), execution.write, done.outcome(), executed, space.hasRoom()))
            append(core, done.entry(), executed);
    }

    private void proceed(Raft core, PiecedEntry entry) {
        for (int i = 0; i < TURN_PIECES_MAX; i++) {
            // Each commit and each heartbeat starts another turn.
            if (!entry.equals(pieces) || !core.acceptsProposals()) return;
            if (!space.hasRoomFor(entry)) {
                // The earlier writes of the entry are small.
                var last = entry.writes.isEmpty() ? null : entry.writes.removeLast();
                putBack();
                if (last != null) last.answer(SpaceCheck.NO_PIECES);
                break;
            }
            if (storage.isCongested()) return;
            if (entry.isAtEnd()) {
                pieces = null;
                expect(core, entry.writes, 0);
                log.append(core, entry.lastPiece(receipts.encode(entry.writes, 0, true)), null);
            } else {
                log.append(core, entry.nextPiece(), null);
            }
        }
        rest();
    }

    /// Returns the long or large write to the inbox. It has had no effect.
    void putBack() {
        parts.inbox.putFirst(takeBusy().stream().filter(write -> !write.isAnswered()).toList());
    }

    private List<PendingWrite> takeBusy() {
        var writes = busyWrites();
        if (running != null) running.cancel();
        running = null;
        pieces = null;
        return writes;
    }

    /// Returns the callers of the long or large write.
    List<PendingWrite> busyWrites() {
        if (running != null) return List.of(running.write);
        return pieces == null ? List.of() : pieces.writes.callers();
    }

    /// Gives up a long or large write for which no caller waits any more.
    void expire(long nowNanos) {
        var writes = busyWrites();
        if (writes.isEmpty() || !writes.stream().allMatch(write -> write.isOverdue(nowNanos)))
            return;
        PendingCall.answerAll(takeBusy(), LATE);
    }

    private void countBusyTime() {
        long now = loop.nanoTime();
        // A last piece, or a write with a large reply, must be applied before the next write.
        boolean holdsBack = !isReady() || waitsForEviction
                || pendingBytes() >= parts.settings.limits().uncommittedBytesMax();
        boolean isCongested = (holdsBack || now - storingUntilNanos < 0) && storage.isCongested();
        if (holdsBack && !isCongested) storingUntilNanos = now + STORING_NANOS;
        if (isCongested ? now - storingUntilNanos < 0 : holdsBack)
            busyNanos += now - busySinceNanos;
        busySinceNanos = now;
    }

    /// Returns the time that writes were executed or appended in pieces since the last call.
    long takeBusyNanos() {
        countBusyTime();
        long nanos = busyNanos;
        busyNanos = 0;
        return nanos;
    }

    // Applied entries.

    /// See [LayeredLog#commitLayer].
    boolean commitLayer(long index) {
        return log.commitLayer(index);
    }

    void applied(Raft core, long index) {
        if (!log.applied(index)) dropLayers(core);
    }

    /// Called if the tables were replaced, or may be wrong.
    void dropLayers(Raft core) {
        putBack();
        log.dropLayers(core.last().index());
        leases.restart();
        receipts.dropAll();
    }
}
