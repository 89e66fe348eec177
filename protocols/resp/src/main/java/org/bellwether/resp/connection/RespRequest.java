package org.bellwether.resp.connection;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.PatientCaller;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.frontend.connections.LargeRequest;
import org.bellwether.jobs.QueueRole;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.redis.toolkit.ReplyFormat;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.request.RequestOrder;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.resp.permissions.Denial;
import org.jspecify.annotations.Nullable;

/// One request from its arrival until its reply is written. A command answers it, or gives it a
/// [StoreStep] whose outcome does.
///
/// The connection writes the reply at the end of the turn. An error while a reply is written
/// therefore cannot stop the node, which calls this object while it applies log entries.
///
/// [RequestMemory] takes and releases the memory of a request, [RequestTracking] serves clients
/// that cache keys, and [AnsweredRequests] keeps the statistics.
public final class RespRequest implements Consumer<Outcome> {
    /// A request fails when it has waited, and the quorum has stalled, for this time.
    public static final Duration TIMEOUT = RespBounds.TIMEOUT;
    private static final Duration LARGE_TIMEOUT = Duration.ofSeconds(30);

    private static final String EXEC = "exec";
    private static final String WATCH = "watch";

    private final RespConnection connection;
    private Arguments arguments;
    /// This is null if the request names no command, or has the wrong number of arguments.
    private final @Nullable ServedCommand command;
    private final Action action;
    /// Whether the client may cache the keys that the request names.
    private final boolean isCacheable;
    /// A command without keys counts as one key.
    private final int keyCount;
    private int bytes;
    private final boolean isExec;
    private final boolean blocks;
    /// An invalid request is answered with this error.
    private final @Nullable String refusal;

    private State state = State.RECEIVED;
    private @Nullable ReplyFormat format;
    private @Nullable Outcome outcome;
    private @Nullable Reply reply;
    private boolean writes;
    private @Nullable StoreStep step;
    /// The reply of a request that has run ahead of the replies before it.
    private byte @Nullable [] earlyReply;
    /// A later `SELECT` changes that of the session before the reply is written.
    private int database;
    private boolean isWritingExec;
    private boolean isPoppingExec;
    private boolean mute;
    private boolean isTried;
    private boolean isRestarted;
    private boolean mustWait;
    private long arrivedNanos;
    private long startedNanos;
    private long executionNanos;
    private @Nullable RequestTracking tracking;
    /// See [#excessOfWrite].
    private @Nullable String excess;

    // Only ConnectionStore uses this field, which counts the requests of the connection.
    long number;

    // Only AdmissionShare changes this field.
    long permitNanos;
    // Only RequestMemory changes these two fields.
    long resultBytes;
    @Nullable
    LargeRequest large;

    /// ```
    /// RECEIVED → RUNNING   the request is planned, and has its place behind the earlier ones
    /// RUNNING  → ANSWERED  the store or the command has answered; the reply waits for its turn
    /// RECEIVED → QUEUED    a transaction is open; its EXEC runs the command and replies for it
    /// ```
    /// A request ends as `RECEIVED` if it is dropped, or if [RequestDispatcher] replies at once.
    private enum State {
        RECEIVED, QUEUED, RUNNING, ANSWERED
    }

    /// Writes a reply that is not the result of a single command of the store.
    @FunctionalInterface
    public interface Reply {
        void write(ReplyWriter out);
    }

    /// @throws IllegalArgumentException if the command only has subcommands
    RespRequest(RespConnection connection, ServedCommand command, Arguments arguments) {
        this.connection = connection;
        this.arguments = arguments;
        this.command = command;
        this.action = command.actionFor(arguments);
        // A script reports the keys that it has read.
        this.isCacheable = command.is(CommandFlag.READONLY)
                && !(action instanceof Action.RunsScript) && !command.spec().keys().isEmpty();
        this.keyCount = command.spec().repeatedKeys(arguments.count());
        this.bytes = RequestMemory.bytesOf(arguments);
        this.isExec = command.name().equals(EXEC);
        this.blocks = command.is(CommandFlag.BLOCKING)
                && ConnectionWait.callOf(action, arguments, false) != null;
        this.refusal = null;
    }

    /// Creates an invalid request.
    ///
    /// @param command the command that it names; null if there is none
    /// @param refusal the error reply
    RespRequest(RespConnection connection, @Nullable ServedCommand command, Arguments arguments,
            String refusal) {
        this(connection, command, arguments, refusal, (_, _, out) -> out.error(refusal));
    }

    /// Creates a request that exceeds a limit. An `EXEC` after a `WATCH` of this kind fails,
    /// because the keys are not watched.
    static RespRequest tooLarge(RespConnection connection, ServedCommand command, Arguments names,
            Refusal.OverLimit excess) {
        boolean isWatch = command.name().equals(WATCH);
        var refusal = OutcomeErrors.of(new Outcome.Refused(excess));
        var request = new RespRequest(connection, command, names, refusal, (session, _, out) -> {
            if (isWatch) session.multi().beginWatch();
            out.error(refusal);
        });
        if (command.is(CommandFlag.WRITE) || command.action() instanceof Action.RunsScript)
            request.excess = excess.toString();
        return request;
    }

    private RespRequest(RespConnection connection, @Nullable ServedCommand command,
            Arguments arguments, String refusal, Action.Answer answer) {
        boolean isExec = command != null && command.name().equals(EXEC);
        this.connection = connection;
        this.arguments = arguments;
        this.command = null;
        this.action = new Action.Immediate(isExec ? QueuedTransaction.aborted(refusal) : answer);
        this.isCacheable = false;
        this.keyCount = 1;
        this.bytes = RequestMemory.bytesOf(arguments);
        this.isExec = isExec;
        this.blocks = false;
        this.refusal = refusal;
    }

    // For commands.

    public Arguments arguments() {
        return arguments;
    }

    /// Frees all but the first arguments, when the store has a copy of them.
    public void keepArguments(int count) {
        arguments = arguments.head(count);
    }

    /// Returns null if the request is invalid.
    @Nullable
    ServedCommand command() {
        return command;
    }

    /// @throws CommandError if the request is invalid
    ServedCommand requireCommand() {
        if (command == null) throw new CommandError(String.valueOf(refusal));
        return command;
    }

    public Session session() {
        return connection.session();
    }

    /// Whether the reply may contain values that the client caches.
    boolean isRead() {
        return isCacheable || hasEffectsInReply();
    }

    RequestTracking tracking() {
        if (tracking == null) tracking = new RequestTracking(session());
        return tracking;
    }

    void renewTracking() {
        if (tracking != null) tracking.renew();
    }

    /// Whether the request waits for an `EXEC`.
    boolean isQueued() {
        return state == State.QUEUED;
    }

    void onQueued() {
        state = State.QUEUED;
    }

    Stream<Bytes> readKeys() {
        return isCacheable && command != null
                ? command.spec().keysIn(arguments).stream()
                : Stream.empty();
    }

    public void write(Command command, ReplyFormat format) {
        boolean isLarge = session().limits().hasLongValue(command);
        write(command, isLarge ? LARGE_TIMEOUT : timeout(), format);
    }

    public void writeScript(PoppingScript script, ReplyFormat format) {
        this.format = format;
        var command = connection.pops().begin(this, script);
        if (command != null) write(command, format);
    }

    /// A request that has reserved memory is a large one.
    Duration timeout() {
        return large == null ? session().server().bounds().timeout() : LARGE_TIMEOUT;
    }

    public void write(Command command, Duration timeout, ReplyFormat format) {
        this.format = format;
        writes = true;
        if (!isAllowed(session().access().check(command))) return;
        if (command instanceof Command.Change) {
            // The store of the user writes the audit log.
            session().auth().store().write(command, Ack.QUORUM, timeout, this);
        } else {
            submit(new WriteStep(this, connection.pops().withPushBack(this, command), timeout));
        }
    }

    /// Runs a script that only reads. Its commands are checked while it runs.
    ///
    /// @param needsLeader whether it must run again as a write after this outcome
    public void readScript(Bytes code, ReplyFormat format, Predicate<Outcome> needsLeader) {
        this.format = format;
        if (isAllowed(session().access().check(new Read.Program(code))))
            submit(new ReadingScriptStep(this, code, needsLeader));
    }

    private void read(Read.Plain read, ReplyFormat format) {
        this.format = format;
        var access = session().access();
        boolean isOfMany = read instanceof Read.GetMany
                || read instanceof Read.InDatabase(var _, Read.GetMany _);
        if (isAllowed(isOfMany ? access.checkEach(read.keys()) : access.check(read)))
            submit(new ReadStep(this, read));
    }

    void submit(StoreStep only) {
        if (step != null) throw new IllegalStateException(name() + " has two steps");
        step = only;
        if (writes) connection.store().onWrite(this);
        connection.store().order().add(only);
        connection.activate();
    }

    /// Returns null unless the request has a place in its connection's order.
    @Nullable
    StoreStep step() {
        return step;
    }

    /// Reads with the consistency of this connection, for a command that takes several steps.
    public void read(Read read, Consumer<? super Outcome> callback) {
        var denied = denied(session().access().check(read));
        if (denied != null) {
            callback.accept(denied);
            return;
        }
        readUnchecked(read, callback);
    }

    /// Like [#read(Read, Consumer)], for a caller that shows only what the client may see.
    public void readUnchecked(Read read, Consumer<? super Outcome> callback) {
        if (readsAlone())
            connection.store().readAlone(this, read, callback);
        else
            connection.store().read(read, timeout(), caller(callback));
    }

    /// Whether the request runs alone, and only reads: a scan, or a `WATCH` whose keys fit into one
    /// turn of the loop.
    boolean readsAlone() {
        return scans() || (name().equals(WATCH) && keyCount <= Limits.RESP_READS_MAX);
    }

    /// Returns the caller with which a command of several steps waits for a busy store.
    public PatientCaller caller(Consumer<? super Outcome> callback) {
        return new RequestCaller(this, 0, callback);
    }

    /// Returns a caller that waits for a busy store, on behalf of several requests.
    public static PatientCaller patient(Consumer<? super Outcome> callback) {
        return PatientCaller.of(TIMEOUT.toNanos(), callback);
    }

    /// Answers the request if it is forbidden.
    private boolean isAllowed(Refusal.@Nullable Forbidden why) {
        var denied = denied(why);
        if (denied != null) accept(denied);
        return denied == null;
    }

    private @Nullable Outcome denied(Refusal.@Nullable Forbidden why) {
        if (why == null) return null;
        return new Outcome.Refused(command == null
                ? why
                : new Refusal.Forbidden(command.permissions().describe(why).text()));
    }

    /// Sets the format of a result that the command itself passes to [#accept].
    public void setFormat(ReplyFormat format) {
        this.format = format;
    }

    /// Expects the result of a transaction whose first step is this request's command.
    void expectFirstStep() {
        var ofStep = Objects.requireNonNull(format);
        format = (result, out) -> ofStep.writeStep(((Result.Steps) result).outcomes().getFirst(),
                out);
    }

    /// Like [#setFormat], for a command that may write.
    void expectOutcome(ReplyFormat format) {
        this.format = format;
        writes = mayWrite();
    }

    void perform(CommandPlan plan) {
        // The action decides what runs at the same time, so the plan must agree with it.
        if (action instanceof Action.Reads != plan.step() instanceof Read)
            throw new IllegalStateException(name() + " has a plan that contradicts its action");
        switch (plan.step()) {
            case Command.Plain command -> {
                format = plan.format();
                var begun = connection.pops().begin(this, command);
                if (begun != null) write(begun, plan.format());
            }
            case Read.Plain read -> read(read, plan.format());
        }
    }

    /// Replies when this node is as up to date as a read of this connection would be.
    public void answerWhenCaughtUp(Reply reply) {
        read(new Read.GetMany(List.of()), (_, out) -> reply.write(out));
    }

    /// See [ServedCommand.Trait#SCANS].
    public boolean scans() {
        return is(ServedCommand.Trait.SCANS);
    }

    /// Returns why the client may not run this request; null if it may.
    @Nullable
    public Denial denial() {
        return command == null
                ? null
                : command.denial(session().access(), session(), arguments);
    }

    /// Returns why the client may not start this request; null if it may. The keys are checked
    /// later.
    @Nullable
    Denial denialBeforeStart() {
        return command == null
                ? null
                : command.permissions().denialBeforeStart(session().access(), session(), arguments);
    }

    public void answer(Reply reply) {
        requireUnanswered();
        this.reply = reply;
        onAnswered();
    }

    public void refuse(CommandError error) {
        var limit = error.limit();
        if (limit != null && (mayWrite() || hasEffectsInReply())) onOverLimit(limit.toString());
        answer(out -> out.error(error.reply()));
    }

    /// Notes that a limit has refused this write, or has stopped this script.
    ///
    /// @param what null to take that back
    public void onOverLimit(@Nullable String what) {
        excess = what;
    }

    /// Returns the limit that has refused this write; null if none has, or this is a read.
    @Nullable
    String excessOfWrite() {
        return (writes || hasEffectsInReply())
                && outcome instanceof Outcome.Refused(Refusal.OverLimit over)
                        ? over.toString()
                        : excess;
    }

    /// Whether the client is still connected.
    public boolean isWanted() {
        return connection.isOpen();
    }

    /// Whether the connection closes after this request. Its client may be gone, so the request
    /// must not wait without a limit.
    public boolean isLastOfClient() {
        return connection.isEnding();
    }

    /// Counts a part of the result, and returns false instead if the clients hold too much.
    public boolean tryAddToResult(long moreBytes) {
        return connection.memory().tryAddToResult(this, moreBytes);
    }

    public Outcome outOfMemory() {
        return connection.memory().outOfMemory();
    }

    /// Asks for the memory of a large result. If this returns false, `onReserved` runs later.
    public boolean reserve(long valueBytes, Runnable onReserved) {
        return connection.memory().reserveResult(this, valueBytes, onReserved);
    }

    RespConnection connection() {
        return connection;
    }

    @Override
    public void accept(Outcome ofStore) {
        accept(ofStore, writes);
    }

    /// Answers a command that has changed scripts, users or settings by itself.
    public void answerChange(Outcome ofStore, Reply success) {
        format = (_, out) -> success.write(out);
        writes |= RequestOrder.isOfCluster(ofStore);
        accept(ofStore);
    }

    void acceptOfWrite(Outcome ofStore) {
        writes = true;
        accept(ofStore);
    }

    /// Answers with the usual error for this outcome.
    void fail(Outcome failure) {
        format = ReplyFormats.OK;
        accept(failure);
    }

    /// @param isFinal whether the outcome must be kept even if the clients hold too much memory
    void accept(Outcome ofStore, boolean isFinal) {
        requireUnanswered();
        var result = tracking == null ? ofStore : tracking.withoutProbe(ofStore);
        if (writes && format != ReplyFormats.VALUE) result = withoutValue(result);
        if (writes) connection.store().order().onWriteAnswered(result);
        var memory = connection.memory();
        outcome = isFinal ? memory.keepWrite(this, result) : memory.keepRead(this, result);
        memory.countIfRejected(outcome);
        if (outcome instanceof Outcome.Applied(var found, var _))
            session().server().counters().countLookups(found);
        onAnswered();
    }

    private void requireUnanswered() {
        if (isAnswered()) throw new IllegalStateException("a request was answered twice");
    }

    private void onAnswered() {
        state = State.ANSWERED;
        connection.share().returnPermit(this);
        if (blocks()) connection.onWaitEnded(this);
        renewTracking();
        connection.activate();
    }

    /// Drops the current value from a failed condition if the reply does not show it.
    private static Outcome withoutValue(Outcome result) {
        if (!(result instanceof Outcome.Refused(Refusal.ConditionFailed(var current, var at)))
                || current == null)
            return result;
        return new Outcome.Refused(
                new Refusal.ConditionFailed(ReplyFormats.withoutValue(current), at));
    }

    // For the connection.

    public Action action() {
        return action;
    }

    /// Whether the request waits for data, outside of a transaction. It then runs alone.
    boolean blocks() {
        return blocks && !isTried;
    }

    /// Whether it [#blocks], or [is tried][#isTried].
    boolean mayBlock() {
        return blocks;
    }

    /// Whether this blocking command runs as a [BlockingStep], and so does not [block][#blocks].
    boolean isTried() {
        return isTried;
    }

    void onTried() {
        isTried = true;
    }

    /// Whether this blocking command has been tried in vain.
    boolean mustWait() {
        return mustWait;
    }

    boolean isRestarted() {
        return isRestarted;
    }

    /// Returns this request as it has arrived, to be checked and planned again.
    RespRequest restarted(boolean waits) {
        var again = new RespRequest(connection, requireCommand(), arguments);
        again.setArrived(arrivedNanos);
        again.isRestarted = true;
        again.mustWait = waits;
        return again;
    }

    /// For a script, the answer can change while the request waits.
    public boolean onlyReads() {
        return action instanceof Action.RunsScript(var starter)
                ? !writes && starter.onlyReads(session(), arguments)
                : action instanceof Action.Reads;
    }

    /// Whether the request is a write, or a script that may write.
    boolean runsAsWrite() {
        return action instanceof Action.Writes
                || (action instanceof Action.RunsScript && !onlyReads())
                || (action instanceof Action.Exclusive && is(ServedCommand.Trait.PIPELINED));
    }

    boolean is(ServedCommand.Trait trait) {
        return command != null && command.is(trait);
    }

    /// Whether an open transaction queues the request.
    boolean joinsTransaction() {
        return session().multi().isOpen() && !isExec && !is(ServedCommand.Trait.NEVER_QUEUED);
    }

    /// Whether this is `PUBLISH` or `SPUBLISH`.
    public boolean publishes() {
        return action instanceof Action.Immediate(Action.Publisher _);
    }

    void setEarlyReply(byte[] encoded) {
        earlyReply = encoded;
    }

    byte @Nullable [] earlyReply() {
        return earlyReply;
    }

    int database() {
        return database;
    }

    /// Whether this is a started `EXEC` whose commands may write or publish.
    boolean isWritingExec() {
        return isWritingExec;
    }

    /// Whether this is a started `EXEC` with a pop among its commands.
    boolean isPoppingExec() {
        return isPoppingExec;
    }

    void onStarting() {
        isPoppingExec = isExec
                && session().multi().queued().stream().anyMatch(connection.store()::isPop);
        isWritingExec = isExec && ClientPause.writes(session().multi());
        database = session().database();
        mute = session().replies().isMute();
        state = State.RUNNING;
    }

    /// Whether commands such as `PUBLISH` may run while the reply is written.
    boolean hasEffectsInReply() {
        return isExec || action instanceof Action.RunsScript;
    }

    /// Returns the command's name, or `NULL` for an invalid request, as `CLIENT LIST` shows it.
    public String name() {
        return command == null ? "NULL" : command.name();
    }

    public QueueRole queueRole() {
        return command == null ? QueueRole.NONE : command.spec().queueRole();
    }

    public boolean mayWrite() {
        return command != null && command.is(CommandFlag.WRITE);
    }

    public List<Bytes> keys() {
        return command == null ? List.of() : command.spec().keysIn(arguments);
    }

    /// Returns null if the command has no keys.
    public byte @Nullable [] firstKey() {
        if (command == null || command.spec().keys().isEmpty()) return null;
        var spec = command.spec().keys().getFirst();
        if (spec.isFixed()) return arguments.raw(spec.first());
        var keys = command.spec().keysIn(arguments);
        return keys.isEmpty() ? null : keys.getFirst().array();
    }

    /// Returns the memory of the arguments, in bytes.
    int bytes() {
        return bytes;
    }

    /// Lets an `EXEC` count the commands of its transaction.
    void addBytes(int more) {
        bytes += more;
    }

    int keyCount() {
        return keyCount;
    }

    /// Whether the request is an `EXEC`, valid or not.
    boolean isExec() {
        return isExec;
    }

    void setArrived(long nanos) {
        arrivedNanos = nanos;
        startedNanos = nanos;
    }

    /// Notes when a request starts that has waited behind others.
    void setStarted(long nanos) {
        startedNanos = Math.max(startedNanos, nanos);
    }

    long startedNanos() {
        return startedNanos;
    }

    long arrivedNanos() {
        return arrivedNanos;
    }

    /// Whether the request has failed because of a failover or an overload.
    boolean isInterrupted() {
        return RequestOrder.isOfCluster(outcome);
    }

    /// Whether the request has halted its pipeline, or is a write behind one that has.
    boolean isFailedWrite() {
        return writes && isInterrupted();
    }

    void addExecutionTime(long nanos) {
        executionNanos += nanos;
    }

    /// Returns the time that the nodes have spent on the request, without its waits.
    public long executionNanos() {
        return executionNanos;
    }

    /// Whether the reply is dropped, because the client has switched replies off.
    boolean isMute() {
        return mute;
    }

    @Nullable
    Outcome outcome() {
        return outcome;
    }

    boolean isAnswered() {
        return state == State.ANSWERED;
    }

    void writeReply(ReplyWriter out) {
        if (reply != null) {
            reply.write(out);
        } else {
            writeOutcome(out);
        }
        if (tracking != null) tracking.onReplyWritten(outcome);
    }

    private void writeOutcome(ReplyWriter out) {
        var format = this.format;
        var result = outcome;
        if (format == null || result == null) throw new IllegalStateException("not answered");
        switch (result) {
            case Outcome.Applied(var value, var at) -> {
                session().reads().onSeen(at, writes);
                // A replica answers before it applies the write, and publishes its events.
                if (writes && session().server().keyspaceEvents().areEnabled())
                    session().server().node().messages().publishAfterLog();
                format.applied(value, out);
            }
            case Outcome.Refused(Refusal.ConditionFailed(var current, var at)) -> {
                session().reads().onSeen(at, false);
                format.conditionFailed(current, out);
            }
            // Redis clients always wait for a majority.
            case Outcome.Accepted _ -> throw new IllegalStateException(
                    "a write was accepted without a majority");
            case Outcome.Refused _, Outcome.NotLeader _, Outcome.Overloaded _, Outcome.Unknown _ ->
                out.error(format.error(result));
        }
    }
}
