package org.bellwether.resp.connection;

import java.time.Duration;
import java.util.Locale;
import org.bellwether.frontend.connections.RateLimitedLogger;
import org.bellwether.frontend.connections.UnreadReplies;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.session.RespPortState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a connection may read its socket, start its next request, and send its replies.
/// The debug log shows the [Obstacle]. The end of each one gives the connection another turn.
final class FlowControl {

    private static final Logger log = LoggerFactory.getLogger(FlowControl.class);
    /// A connection whose write is held reads this much, to notice if its client leaves.
    private static final int HELD_READ_BYTES_MAX = 16 * 1024;
    private static final long LONG_WAIT_NANOS = Duration.ofMillis(500).toNanos();

    private final ConnectionParts parts;
    private final RespPortState server;
    private final ConnectionStore store;
    private final PendingRequests pending;
    private final RequestReader reader;
    private final ConnectionWait blocking;
    private final AbandonedWrites.OfConnection abandoned;
    private final UnreadReplies unreadReplies;
    private final RateLimitedLogger lines;
    /// As of the last [#maySend].
    private boolean awaitsSubscriptions;

    /// Why a connection waits.
    enum Obstacle {
        /// The next request, or a running one, must run alone.
        EARLIER_REQUESTS,
        /// The connection has too many unanswered requests, or too large ones.
        FULL_PIPELINE,
        /// It has used its share of the leader's time; see [Admission].
        NO_PERMIT,
        /// One of its writes waits for the port's earlier ones.
        HELD_WRITE,
        /// See [AbandonedWrites].
        ABANDONED_WRITE,
        /// The reply to that write decides whether the connection goes on.
        FAILED_WRITE,
        /// See [LocalEffects].
        UNAPPLIED_WRITE,
        /// The client must read first.
        UNREAD_REPLIES,
        /// Replies or large requests must release some first.
        NO_MEMORY,
        /// Other connections and the node come first.
        LONG_TURN,
        /// An operator has sent `CLIENT PAUSE`.
        CLIENT_PAUSE,
        /// Redelivery is at a limit.
        UNCONFIRMED_POPS,
        /// Other nodes do not know of them yet.
        NEW_SUBSCRIPTIONS
    }

    /// @param lines limits the debug log of all connections together
    FlowControl(ConnectionStore store, PendingRequests pending, RequestReader reader,
            ConnectionWait blocking, AbandonedWrites.OfConnection abandoned,
            RateLimitedLogger lines) {
        this.parts = store.parts();
        this.server = parts.server();
        this.store = store;
        this.pending = pending;
        this.reader = reader;
        this.blocking = blocking;
        this.abandoned = abandoned;
        this.lines = lines;
        this.unreadReplies = new UnreadReplies(server.memory(), parts.session().connection(),
                parts.turn()::request);
    }

    static RateLimitedLogger newLog() {
        return new RateLimitedLogger(log);
    }

    private boolean isClear(@Nullable Obstacle obstacle, String action) {
        if (obstacle != null && lines.isDebugDue())
            log.debug("Redis connection {} waits before it {}: {}", parts.session().id(),
                    action, obstacle.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        return obstacle == null;
    }

    // Starting.

    boolean mayStart(ReceivedRequest next) {
        return isClear(obstacleToStart(next), "starts a request");
    }

    @Nullable
    Obstacle obstacleToStart(ReceivedRequest next) {
        var inPipeline = obstacleInPipeline(next);
        if (inPipeline != null) return inPipeline;
        if (!pending.isIdle() && lacksPermit(next)) return Obstacle.NO_PERMIT;
        if (parts.turn().limit().isReached()) return Obstacle.LONG_TURN;
        if (awaitsSubscriptions) return Obstacle.NEW_SUBSCRIPTIONS;
        if (isPaused(next)) return Obstacle.CLIENT_PAUSE;
        if (parts.pops().holds(next)) return Obstacle.UNCONFIRMED_POPS;
        if (parts.output().isClogged()) return Obstacle.UNREAD_REPLIES;
        if (parts.writes().isHeld()) return Obstacle.HELD_WRITE;
        if (store.order().isHalted()) return Obstacle.FAILED_WRITE;
        if (!pending.isIdle() && parts.quota().isFull(parts.writes().expectedBytes()))
            return Obstacle.NO_MEMORY;
        if (store.effects().hold(next)) return Obstacle.UNAPPLIED_WRITE;
        return abandoned.holds(next) ? Obstacle.ABANDONED_WRITE : null;
    }

    /// Whether the next request has timed out behind abandoned writes. Those can wait for each
    /// other, so without a quorum their timeouts would add up.
    boolean hasTimedOut(long nowNanos) {
        var next = pending.firstWaiting();
        return next != null && pending.isIdle() && !next.mayBlock() && abandoned.isWaiting()
                && Math.min(nowNanos - next.arrivedNanos(), server.store().stalledNanos()) >= server
                        .bounds().timeout().toNanos();
    }

    /// A connection without a socket waits only for abandoned writes. Otherwise its requests join
    /// the running ones without a permit, or never run.
    boolean mayStartAtClose(ReceivedRequest next) {
        return (!pending.isIdle() || parts.life().isOrphaned()) && !store.isPaused()
                && !store.order().isHalted()
                && obstacleInPipeline(next) == null && !abandoned.holds(next);
    }

    private @Nullable Obstacle obstacleInPipeline(ReceivedRequest next) {
        if (pending.isIdle()) return null;
        if (pending.isFirstAlone() || (pending.hasTries() && !next.canRestart())
                || !(next.isPipelined() || mayTry(next)))
            return Obstacle.EARLIER_REQUESTS;
        return pending.hasRoomFor(next) ? null : Obstacle.FULL_PIPELINE;
    }

    /// Whether the next request is a blocking command that is tried together with its neighbours. A
    /// session that is not plain would notice a second start, and only a wait outlasts a missing
    /// leader.
    boolean mayTry(ReceivedRequest next) {
        if (!next.blocks() || !next.canRestart() || blocking.isFinal()
                || next.attempt() == ReceivedRequest.Attempt.MUST_WAIT)
            return false;
        var session = parts.session();
        boolean hasNeighbours = !pending.isIdle()
                || (pending.hasWaiting() && blocking.hasFoundData());
        if (!hasNeighbours || !(next.mayWrite() || session.reads().areLinearizable())) return false;
        return pending.hasTries() || (session.isPlain() && store.allowsSequences()
                && server.store().node().leaderServes());
    }

    private boolean lacksPermit(ReceivedRequest next) {
        return !next.joinsTransaction() && !parts.share().hasPermitFor(next);
    }

    /// An operator can always log in and end the pause.
    boolean isPaused(ReceivedRequest next) {
        var pause = server.node().pause();
        var command = next.command();
        if (!pause.isActive() || command == null || command.is(CommandFlag.NO_AUTH)
                || command.name().equals("client|unpause"))
            return false;
        var multi = parts.session().multi();
        return pause.holdsReads()
                || (next.isExec() ? multi.writes() : !multi.isOpen() && next.writesOrPublishes());
    }

    /// Whether a request waits for a busy store, or the first has been there for long.
    boolean waitsForTurn(long nowNanos) {
        if (parts.writes().stopsReading()) return true;
        var first = pending.first();
        if (first == null || first.step() == null || first.isAnswered()) return false;
        var next = pending.firstWaiting();
        return nowNanos - first.parsed().startedNanos() >= LONG_WAIT_NANOS
                || (next != null && lacksPermit(next));
    }

    // Reading. An ending connection always reads, and discards the bytes, so that a client that is
    // still sending gets to its replies.

    /// Called after each read.
    void pauseIfFull() {
        if (!mayRead()) parts.input().pause();
    }

    /// Called at the end of each turn, which may have started a write that the port holds.
    void pauseIfHeldBack() {
        if (isHeldBack()) pauseIfFull();
    }

    /// Called when the replies are sent.
    void resumeIfClear() {
        if (mayRead() && !parts.input().isReading() && parts.output().channel().isActive())
            parts.input().resume();
    }

    void onWritabilityChanged() {
        unreadReplies.onWritabilityChanged(parts.output().channel());
    }

    private boolean mayRead() {
        return parts.life().isEnding() || isClear(obstacleToRead(), "reads its socket");
    }

    private @Nullable Obstacle obstacleToRead() {
        if (isHeldBack()) return Obstacle.HELD_WRITE;
        if (reader.hasUnparsed()) return Obstacle.EARLIER_REQUESTS;
        if (reader.hasUsedUpTurn()) return Obstacle.LONG_TURN;
        boolean isAuthenticated = parts.session().auth().isAuthenticated();
        // Many clients read no reply until they have sent their whole pipeline. And only a
        // connection that reads notices that a blocked client is gone.
        if (isAuthenticated && (unreadReplies.letReadOn() || blocking.isBlocked())) return null;
        if (!reserveForLargeInput()) return Obstacle.NO_MEMORY;
        if (!parts.output().channel().isWritable()) return Obstacle.UNREAD_REPLIES;
        if (isAuthenticated && mayBeLastRequest()) return null;
        int bytesMax = isAuthenticated
                ? server.bounds().pipelineBytes()
                : RequestLimits.beforeAuth().requestBytesMax();
        if (pending.size() >= server.bounds().pipelineMax()
                || parts.memory().argumentBytes() > bytesMax)
            return Obstacle.FULL_PIPELINE;
        return !pending.isEmpty() && server.memory().isScarce() ? Obstacle.NO_MEMORY : null;
    }

    private boolean isHeldBack() {
        return parts.writes().isPaused() || (parts.writes().isHeld() && !mayBeLastRequest()
                && parts.memory().argumentBytes() + reader.heldBytes() > HELD_READ_BYTES_MAX);
    }

    /// Whether nothing has arrived behind the only request. If that fails, the connection must know
    /// whether anything follows.
    private boolean mayBeLastRequest() {
        return pending.size() == 1 && !reader.isUnderway();
    }

    /// Asks for the memory of a large request or transaction that is arriving, and returns false if
    /// that must wait. Earlier requests may need such memory themselves, so they are answered
    /// first.
    private boolean reserveForLargeInput() {
        var multi = parts.session().multi();
        if (multi.isOpen() && (reader.isReceivingLargeRequest() || multi.isLarge()))
            return pending.isEmpty() && parts.memory().reserveTransaction();
        return !reader.isReceivingLargeRequest()
                || parts.memory().reserveArriving(reader.bytesToReserve(), pending.isEmpty());
    }

    // Sending.

    /// Whether the written replies may leave. Those to a subscription wait until other nodes know
    /// it.
    boolean maySend() {
        boolean isFlushing = parts.life().state() == Lifecycle.State.FLUSHING;
        awaitsSubscriptions = !isFlushing && parts.session().subscriptions().awaitsConfirmation();
        return isFlushing || !(awaitsSubscriptions || replyWouldDropRequests());
    }

    /// If the client has left, the first reply resets its connection, which drops the commands that
    /// the store does not have yet. Before a pop, that is wanted.
    private boolean replyWouldDropRequests() {
        return parts.writes().hasInputEnded() && !parts.pops().hasSentPop()
                && !parts.quota().hasLargeReplies()
                && (pending.hasWaiting() || store.order().hasRequestsToStart())
                && !parts.output().isClogged();
    }

    /// Whether all received requests are answered, and no reply is held back.
    boolean isIdle() {
        return !awaitsSubscriptions && pending.isEmpty() && !reader.hasMore()
                && parts.output().out().pendingBytes() == 0;
    }
}
