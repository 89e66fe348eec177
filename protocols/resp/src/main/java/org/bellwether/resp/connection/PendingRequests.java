package org.bellwether.resp.connection;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.bellwether.frontend.connections.ClientMemory;
import org.bellwether.resp.pubsub.PushConnection;
import org.jspecify.annotations.Nullable;

/// The unanswered requests of one connection: first the started ones, in the order of their replies, then the waiting
/// ones. [Action] defines which requests run at the same time.
final class PendingRequests {
    /// Limit for the expected replies of reads if memory is scarce, unless it is a single read.
    private static final int SCARCE_REPLIES_BYTES = 64 * 1024;

    private final RespBounds bounds;
    private final ClientMemory allClients;
    private final RequestMemory memory;
    private final ScriptWindow scripts = new ScriptWindow();
    private final Deque<RespRequest> waiting = new ArrayDeque<>();
    private final Deque<RespRequest> started = new ArrayDeque<>();
    private long startedBytes;
    private int startedKeys;
    /// The size of a reply for each key, as far as recent ones tell.
    private long replyBytesPerKey;
    private long readsStarted;
    private long readsAnswered;
    /// Whether one of the started reads was sent again as a write.
    private boolean hasRepeatedRead;

    PendingRequests(RespBounds bounds, ClientMemory allClients, RequestMemory memory) {
        this.bounds = bounds;
        this.allClients = allClients;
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
        return memory.argumentBytes() + (long) RequestMemory.REQUEST_BYTES * size();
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

    /// The first started request decides: only requests of its kind may start beside it.
    boolean mayStart(RespRequest next) {
        var first = started.peekFirst();
        if (first == null) return true;
        if (!scripts.hasRoomFor(next)) return false;
        return !first.blocks() && !next.blocks() && switch (first.action()) {
            case Action.Reads _ -> mayJoinReads(next);
            case Action.Writes _ -> mayJoinWrites(next);
            case Action.Exclusive _ -> first.runsAsWrite() && mayJoinWrites(next);
            case Action.Immediate _ -> false;
            case Action.RunsScript _ ->
                first.onlyReads() ? mayJoinReads(next) : mayJoinWrites(next);
        };
    }

    /// A read that may turn into a write runs only beside others of that kind, which can all follow it in their order.
    private boolean mayJoinReads(RespRequest next) {
        if (hasRepeatedRead || next.mayBecomeWrite() != started.getFirst().mayBecomeWrite())
            return false;
        return next.onlyReads() && startedKeys < bounds.readsMax() && hasRoomForReply();
    }

    private boolean mayJoinWrites(RespRequest next) {
        // While it is planned, an earlier write could begin a second step, which it would overtake.
        if (LargePlans.takes(next)) return false;
        return next.runsAsWrite() && startedBytes + next.bytes() <= bounds.startedBytes();
    }

    /// A read whose reply does not fit into memory is refused, so few large values are read at the same time.
    private boolean hasRoomForReply() {
        long expected = startedKeys * replyBytesPerKey;
        return expected < SCARCE_REPLIES_BYTES
                || expected < bounds.unsentBytesMax() && !allClients.isScarce();
    }

    ScriptWindow scripts() {
        return scripts;
    }

    /// Returns the started writes that have no outcome yet. Blocking commands do not count.
    Stream<RespRequest> runningWrites() {
        return started.stream().filter(each -> (each.runsAsWrite() || each.isExec())
                && !each.blocks() && !each.isAnswered());
    }

    boolean isIdle() {
        return started.isEmpty();
    }

    void onStarted(RespRequest request) {
        if (request.isRead() && !request.blocks()) readsStarted++;
        started.addLast(request);
        scripts.onStarted(request);
        startedBytes += request.bytes();
        startedKeys += request.keyCount();
    }

    void onReadRepeated() {
        hasRepeatedRead = true;
    }

    boolean hasRepeatedRead() {
        return hasRepeatedRead;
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
        return first != null && first.isAnswered();
    }

    RespRequest removeFirst() {
        var first = started.removeFirst();
        scripts.onEnded(first);
        hasRepeatedRead &= !started.isEmpty();
        startedBytes -= first.bytes();
        startedKeys -= first.keyCount();
        long size = first.keyCount() == 1
                ? first.resultBytes
                : first.resultBytes / first.keyCount();
        replyBytesPerKey = Math.max(size, replyBytesPerKey - replyBytesPerKey / 8);
        memory.release(first);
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
