package org.bellwether.resp.connection;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.bellwether.api.Limits;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.resp.pubsub.PushConnection;
import org.jspecify.annotations.Nullable;

/// The unanswered requests of one connection: first the started ones, in the order of their
/// replies, then the waiting ones.
///
/// To start a request is to check and plan it; `RequestOrder` decides when it reaches the store.
/// *Pipelined* requests start while others run. The rest, such as `WATCH` and `AUTH`, run alone.
///
/// A blocking command is pipelined while it is *tried* ([ConnectionWait]). If it must wait after
/// all, permissions and the time can change meanwhile, so the requests behind it start again later.
/// Only reads and writes of keys can do that, so no others start behind it.
final class PendingRequests {
    /// A started request takes this much more, for its plan and its place in the order.
    private static final int PLAN_BYTES = 128;
    private static final long LONG_WAIT_NANOS = Duration.ofMillis(500).toNanos();
    private static final int STARTED_MAX = 4 * Limits.RESP_PIPELINE_MAX;
    private static final int TRY_WINDOW_MIN = 8;

    private final RespBounds bounds;
    private final ConnectionStore store;
    private final RequestMemory memory;
    private final AdmissionShare share;
    private final Deque<RespRequest> waiting = new ArrayDeque<>();
    private final Deque<RespRequest> started = new ArrayDeque<>();
    private long startedBytes;
    /// The started requests that are tried.
    private int tries;
    /// Limits the started requests while one is tried. It shrinks at a restart and grows with each
    /// reply, so that a pipeline on an empty queue is not planned again for each of its commands.
    private int tryWindow = STARTED_MAX;
    private boolean isFirstAlone;
    private boolean isLastChance;
    private long readsStarted;
    private long readsAnswered;

    PendingRequests(RespBounds bounds, ConnectionStore store, RequestMemory memory,
            AdmissionShare share) {
        this.share = share;
        this.bounds = bounds;
        this.store = store;
        this.memory = memory;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && started.isEmpty();
    }

    int size() {
        return waiting.size() + started.size();
    }

    /// Memory of the requests with their arguments, in bytes.
    long heldBytes() {
        return memory.argumentBytes() + (long) RequestMemory.REQUEST_BYTES * size()
                + (long) PLAN_BYTES * started.size();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    void enqueue(RespRequest request) {
        waiting.addLast(request);
    }

    /// Removes and returns the first waiting request if it may start.
    @Nullable
    RespRequest next() {
        return mayStartNext() ? waiting.removeFirst() : null;
    }

    @Nullable
    RespRequest firstWaiting() {
        return waiting.peekFirst();
    }

    boolean mayStartNext() {
        var first = waiting.peekFirst();
        return first != null && mayStart(first);
    }

    void dropWaiting() {
        waiting.forEach(memory::release);
        waiting.clear();
    }

    boolean mayStart(RespRequest next) {
        return started.isEmpty() || (!isFirstAlone && started.size() < STARTED_MAX
                && startedBytes + next.bytes() <= bounds.startedBytes()
                && (tries == 0 || (started.size() < tryWindow && canRestart(next)))
                && (isPipelined(next) || tries(next)) && !lacksPermit(next));
    }

    /// Whether the next request is a blocking command that is tried together with its neighbours.
    boolean tries(RespRequest next) {
        if (!next.blocks() || !canRestart(next)) return false;
        var blocking = next.connection().blocking();
        return (!started.isEmpty() || (hasWaiting() && blocking.hasFoundData()))
                && blocking.mayTry(next, tries > 0);
    }

    private static boolean canRestart(RespRequest request) {
        return Action.plannerOf(request.action()) != null && request.large == null
                && !LargePlans.takes(request);
    }

    /// Returns a tried command that must wait, and all behind it, to the waiting requests.
    void restartFrom(RespRequest tried) {
        store.withdrawAll();
        RespRequest last;
        do {
            last = started.removeLast();
            release(last);
            if (last.earlyReply() == null) onReplied(last);
            share.returnPermit(last);
            last.connection().pops().abandon(last);
            waiting.addFirst(last.restarted(last.equals(tried)));
            memory.addArguments(waiting.getFirst());
        } while (!last.equals(tried));
        tryWindow = TRY_WINDOW_MIN;
    }

    /// Whether the next request waits for [Admission], or the first has been in the store for long.
    boolean waitsForTurn(long nowNanos) {
        var first = started.peekFirst();
        if (first == null || first.step() == null || hasReply(first)) return false;
        return nowNanos - first.startedNanos() >= LONG_WAIT_NANOS
                || (hasWaiting() && lacksPermit(waiting.getFirst()));
    }

    private boolean lacksPermit(RespRequest next) {
        return !next.joinsTransaction() && !share.hasPermitFor(next) && !isLastChance;
    }

    /// Asked before the request starts.
    private static boolean isPipelined(RespRequest request) {
        if (request.command() == null || request.joinsTransaction()) return true;
        if (request.isExec()) return request.session().multi().isPlainWrite();
        var action = request.action();
        if (action instanceof Action.RunsScript(var script))
            return !script.loadsLocally(request.session(), request.arguments());
        return action instanceof Action.Immediate || action instanceof Action.Exclusive
                ? request.is(ServedCommand.Trait.PIPELINED) || request.publishes()
                : !request.blocks() && !LargePlans.takes(request);
    }

    /// Drops the replies behind the last request that has a place in the order.
    void dropLastEarlyReplies() {
        while (!started.isEmpty() && started.getLast().earlyReply() != null) {
            release(started.removeLast());
        }
    }

    /// Returns the started writes that have no outcome yet. Blocking commands do not count.
    Stream<RespRequest> runningWrites() {
        return started.stream().filter(each -> (each.runsAsWrite() || each.isWritingExec())
                && !each.blocks() && !hasReply(each));
    }

    /// Called when the connection has closed.
    void returnPermits() {
        started.forEach(share::returnPermit);
    }

    /// Lets requests start without permits, because the connection closes.
    void waivePermits() {
        isLastChance = true;
    }

    boolean isIdle() {
        return started.isEmpty();
    }

    void onStarted(RespRequest request) {
        if (request.isRead() && !request.blocks()) readsStarted++;
        if (started.isEmpty()) isFirstAlone = !isPipelined(request);
        if (!isFirstAlone) share.takePermit(request);
        add(request);
    }

    /// Keeps the reply of a request that has run at once, until those before it are written.
    void onAnsweredEarly(RespRequest request, byte[] reply) {
        request.setEarlyReply(reply);
        memory.keepEarlyReply(request, reply.length);
        add(request);
    }

    private void add(RespRequest request) {
        started.addLast(request);
        startedBytes += request.bytes();
        if (request.isTried()) tries++;
    }

    private void release(RespRequest removed) {
        startedBytes -= removed.bytes();
        if (removed.isTried()) tries--;
        memory.release(removed);
    }

    /// A read that waits for data counts only from its result on, because invalidations wait for running reads.
    void onWaitEnded(RespRequest request) {
        if (request.isRead()) readsStarted++;
    }

    /// The request whose reply is next; null if none is started.
    @Nullable
    RespRequest first() {
        return started.peekFirst();
    }

    boolean isFirstAnswered() {
        var first = started.peekFirst();
        return first != null && hasReply(first);
    }

    private static boolean hasReply(RespRequest request) {
        return request.isAnswered() || request.earlyReply() != null;
    }

    RespRequest removeFirst() {
        var first = started.removeFirst();
        if (first.isTried()) tryWindow = Math.min(tryWindow + TRY_WINDOW_MIN, STARTED_MAX);
        var step = first.step();
        if (step != null) store.onReplied(step);
        release(first);
        return first;
    }

    void onReplied(RespRequest request) {
        if (request.isRead()) readsAnswered++;
    }

    /// See [PushConnection#readsStarted].
    long readsStarted() {
        return readsStarted;
    }

    long readsAnswered() {
        return readsAnswered;
    }
}
