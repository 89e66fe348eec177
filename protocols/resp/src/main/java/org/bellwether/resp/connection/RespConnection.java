package org.bellwether.resp.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bellwether.api.Outcome;
import org.bellwether.frontend.connections.ClientConnection;
import org.bellwether.frontend.connections.ClientMemory;
import org.bellwether.frontend.connections.ClientQuota;
import org.bellwether.frontend.connections.ClientSocket;
import org.bellwether.frontend.connections.ClientWrites;
import org.bellwether.frontend.connections.GracefulClose;
import org.bellwether.frontend.connections.UnreadReplies;
import org.bellwether.frontend.security.Login;
import org.bellwether.resp.protocol.MessageOrder;
import org.bellwether.resp.protocol.ParseResult;
import org.bellwether.resp.protocol.ReceivedBytes;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.protocol.RespWriter;
import org.bellwether.resp.pubsub.PushConnection;
import org.bellwether.resp.session.CeleryDetector;
import org.jspecify.annotations.Nullable;

/// One connection of a Redis client. It passes the requests from [RequestReader] to [RequestDispatcher], and lets
/// [ReplySender] send the replies at the end of each turn of the event loop.
///
/// While too much is pending, or the store is busy with earlier writes, nothing is read from the
/// socket, so the client's send buffer fills up.
///
/// While the client does not read its replies, no request starts. Reading stops, too, but not for long: many clients send
/// their whole pipeline before they read the first reply ([UnreadReplies]). [ClientMemory] limits what they can send.
///
/// The connection ends when a command closes it, when the client closes its side, or after a protocol error. Then it
/// reads nothing more, answers the requests that it has, and closes after the last reply.
public final class RespConnection extends ChannelInboundHandlerAdapter
        implements
            PushConnection,
            ClientConnection {
    private static final int BATCHED_UNSENT_BYTES_MAX = 16 * 1024;
    /// A client whose reads did not suit [GetBatches] probably sends more of that kind.
    private static final int BATCHES_SKIPPED = 64;
    /// A connection whose write is held reads this much, to notice if its client leaves.
    private static final int HELD_READ_BYTES_MAX = 16 * 1024;

    private final RespPortState server;
    private final RequestReader reader;
    private final PendingRequests pending;
    private final ClientQuota quota;
    private final ClientWrites writes;
    private final ConnectionStore store;
    private final AdmissionShare share;
    private final ConnectionWait blocking;
    private final RequestMemory memory;
    private final ConnectionPops pops;
    private final ClientTotals totals = new ClientTotals();
    private final CeleryDetector celery = new CeleryDetector();
    private @Nullable ChannelHandlerContext context;
    private @Nullable ClientSocket socket;
    private @Nullable RespWriter writer;
    private @Nullable MessageOrder order;
    private @Nullable Session session;
    private @Nullable RequestDispatcher dispatcher;
    private @Nullable ReplySender sender;

    /// Whether the end of this turn will run this connection.
    private boolean active;
    /// Whether no request follows the pending ones.
    private boolean ending;
    /// Whether the last `MULTI` that has arrived lacks its end.
    private boolean isReceivingTransaction;
    private boolean endsAfterTransaction;
    private boolean closed;
    /// Whether the written replies wait until other nodes know this client's subscriptions.
    private boolean holdsReplies;
    private boolean isStopping;
    /// Whether the node stops or leaves; see [ClientDismissal].
    private boolean isRetiring;
    /// When the connection last had a request or a reply, since it began to retire.
    private long busyNanos;
    private int batchesToSkip;
    private final GracefulClose gracefulClose;
    private final UnreadReplies unreadReplies;
    private final ConnectionTimeouts timeouts;

    public RespConnection(RespPortState server) {
        this.server = server;
        this.blocking = new ConnectionWait(this);
        this.gracefulClose = new GracefulClose(server::nowNanos);
        this.pops = new ConnectionPops(server, this);
        this.reader = new RequestReader(server, this);
        this.quota = new ClientQuota(server.memory(), server.bounds().unsentBytesMax());
        this.writes = new ClientWrites(server.writes(), this::activate);
        this.memory = new RequestMemory(server, this, quota);
        this.store = new ConnectionStore(server, this, writes, quota);
        this.share = new AdmissionShare(server.admission());
        this.pending = new PendingRequests(server.bounds(), store, memory, share);
        this.unreadReplies = new UnreadReplies(server.memory(), this, this::activate);
        this.timeouts = new ConnectionTimeouts(this, reader, pending, gracefulClose);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        socket = ClientSocket.of(ctx.channel());
        var out = new RespWriter(ctx.alloc());
        out.onErrors(server.node().statistics().commands()::onError);
        writer = out;
        order = new MessageOrder(out);
        session = new Session(server, this, server.node().nextId());
        dispatcher = new RequestDispatcher(session, pending, order);
        sender = new ReplySender(session, pending, order, gracefulClose);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        setLimits(session().auth().isAuthenticated());
        if (server.clientPort().hasStopped()) {
            close();
            return;
        }
        if (server.dismissal().isNodeGoing()) retire();
        if (server.onOpened(this)) return;
        ending = true;
        out().error("ERR max number of clients reached");
        endTurn();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        try {
            startLastRequests();
        } finally {
            onClosed();
        }
    }

    /// As in Redis, a client may send commands and leave.
    private void startLastRequests() {
        writes.onInputEnd();
        pending.waivePermits();
        while (!pending.isIdle() && !store.isPaused() && pending.mayStartNext())
            initialized(dispatcher).start(Objects.requireNonNull(pending.next()));
        store.order().advance();
    }

    private void onClosed() {
        closed = true;
        dropUnsent();
        pending.returnPermits();
        blocking.onClientGone();
        pops.onClosed();
        sender().release();
        reader.close();
        session().multi().dropQueued();
        quota.close();
        writes.close();
        memory.close();
        server.onClosed(this);
        activate();
    }

    // Requests.

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var bytes = message instanceof ReceivedBytes parsed
                ? parsed
                : new ReceivedBytes((ByteBuf) message);
        server.counters().receivedBytes += bytes.bytes().readableBytes();
        totals.receivedBytes += bytes.bytes().readableBytes();
        timeouts.restartSilence();
        if (ending) onRequestDropped();
        if (bytes.hasOnlyGets() && joinsBatch(bytes)) return;
        server.turnLimit().begin(timeouts.lastReadNanos());
        if (pending.isEmpty()) store.onIdle();
        reader.read(bytes);
        if (isRetiring) server.dismissal().onRequests(this);
        writes.received(reader.isReceivingLargeRequest() ? 0 : reader.heldBytes());
        activate();
        if (!ending && isFull()) socket().setReading(false);
        server.onRead();
    }

    private boolean joinsBatch(ReceivedBytes gets) {
        if (batchesToSkip > 0) {
            batchesToSkip--;
            return false;
        }
        boolean isIdle = !ending && !holdsReplies && pending.isEmpty() && !reader.hasUnparsed()
                && !reader.isUnderway() && out().pendingBytes() == 0
                && sender().unsentBytes() < BATCHED_UNSENT_BYTES_MAX && channel().isWritable();
        if (!isIdle || !server.getBatches().add(this, gets, timeouts.lastReadNanos())) return false;
        reader.beginBatch(gets);
        return true;
    }

    boolean awaitsBatch(ReceivedBytes gets) {
        return !closed && reader.isBatched(gets);
    }

    void onBatchAnswered() {
        reader.endBatch(true);
        if (gracefulClose.hasInputEnded() && !reader.hasUnparsed()) ending = true;
        if (ending || reader.hasUnparsed() || !socket().isReading()) activate();
    }

    /// The requests are read as usual, at the end of the turn.
    void onBatchRefused(Outcome confirmation) {
        reader.endBatch(false);
        store.onIdle();
        store.noteOutcome(confirmation);
        batchesToSkip = BATCHES_SKIPPED;
        activate();
    }

    /// Starts the requests that wait for a batch, because the connection ends.
    private void leaveBatch() {
        if (!reader.isBatched()) return;
        reader.endBatch(false);
        reader.readOn();
    }

    /// Handles the result of parsing that follows the last request.
    void onParsed(ParseResult parsed) {
        switch (parsed) {
            case ParseResult.Incomplete _, ParseResult.Request _, ParseResult.TooLarge _ -> {
            }
            case ParseResult.ProtocolError(var reply) -> {
                ending = true;
                gracefulClose.expectInput();
                sender().setFinalError(reply);
            }
            case ParseResult.CrossProtocol(var name) -> {
                server.onCrossProtocol(channel(), name);
                close();
            }
        }
    }

    void onRequest(RespRequest request) {
        request.setArrived(timeouts.lastReadNanos());
        celery.onRequest(request.arguments());
        pops.onRequest(request);
        store.onArrived(request);
        memory.addArguments(request);
        if (!pending.hasWaiting() && mayStart(request) && pending.mayStart(request)) {
            initialized(dispatcher).start(request);
        } else {
            pending.enqueue(request);
        }
        if (request.is(ServedCommand.Trait.NEVER_QUEUED) && !request.name().endsWith("watch"))
            isReceivingTransaction = request.name().equals("multi");
        if (endsAfterTransaction && !isReceivingTransaction) endInput();
    }

    private boolean mayStart(@Nullable RespRequest next) {
        return !holdsReplies && !server.node().pause().holds(next) && !pops.holds(next)
                && !server.turnLimit().isReached() && !isClogged() && !writes.isHeld()
                && !store.order().isHalted()
                && (pending.isIdle() || !quota.isFull(writes.expectedBytes()));
    }

    @Override
    public boolean isClogged() {
        return sender().isClogged();
    }

    ConnectionStore store() {
        return store;
    }

    // Memory.

    ClientWrites writes() {
        return writes;
    }

    RequestMemory memory() {
        return memory;
    }

    @Override
    public long recount() {
        return quota.count(reader.heldBytes() + pending.heldBytes() + session().heldBytes()
                + sender().unsentBytes());
    }

    @Override
    public boolean isEvictedLast() {
        return session().isSpared();
    }

    @Override
    public void evict(long held) {
        server.onEvicted(channel(), held);
        close();
    }

    // Messages that reply to no request.

    @Override
    public boolean reserveMessage(long bytes) {
        if (closed) return false;
        long unsent = sender().unsentBytes();
        if (unsent <= server.bounds().unsentMessageBytesMax()
                && (unsent == 0 || server.memory().hasRoom(bytes))) {
            quota.add(bytes);
            return true;
        }
        server.onSlowSubscriber(channel(), unsent);
        close();
        return false;
    }

    @Override
    public void closeAtGap(boolean isLoss) {
        server.onSubscriberGap(channel());
        // A worker of Celery then closes all its connections, and drops a job that is on its way.
        // Only a loss can affect it, because its channels get no messages from the log.
        if (isLoss) pops.onRequestDropped();
        session().stopListening();
        dismiss();
        blocking.onRetired();
    }

    @Override
    public void push(Consumer<RespWriter> message) {
        order().push(message);
        activate();
    }

    @Override
    public void writeAlways(Consumer<RespWriter> part) {
        order().writeAlways(part);
    }

    // Replies.

    @Override
    public void activate() {
        if (active || closed && !pending.isFirstAnswered()) return;
        active = true;
        server.activate(this);
    }

    /// Called when all received requests of this turn are parsed and all results of this turn have arrived.
    void endTurn() {
        reader.endTurn();
        if (isRetiring) busyNanos = server.nowNanos();
        if (!closed) {
            try {
                do {
                    advance();
                    if (reader.hasUnparsed()) readOn();
                    send();
                    store.order().advance();
                } while (pending.isFirstAnswered() && !isClogged());
                if (!ending && isHeldBack()) socket().setReading(false);
                recount();
            } catch (Throwable broken) {
                exceptionCaught(context(), broken);
            }
        } else {
            while (pending.isFirstAnswered())
                sender().finishWithoutClient(pending.removeFirst());
        }
        active = false;
        if (closed || !pending.mayStartNext()) return;
        // The write may have completed at once; then no event announces that requests can start again.
        if (server.turnLimit().isReached())
            server.turnLimit().postpone(this);
        else if (mayStart(pending.firstWaiting())) activate();
    }

    /// Continues with the requests behind a password or a batch.
    private void readOn() {
        reader.readOn();
        if (gracefulClose.hasInputEnded() && !reader.hasUnparsed()) ending = true;
    }

    /// Whether a client that has not logged in waits for a reply, which can be that to its password.
    boolean checksPassword() {
        return !session().auth().isAuthenticated() && !pending.isEmpty();
    }

    private void advance() {
        do {
            sender().writeReplies();
            startWaiting();
            store.order().advance();
        } while (pending.isFirstAnswered() && !isClogged());
    }

    /// Celery records each job through another connection than the one that pops.
    void onRequestDropped() {
        if (celery.isCelery() && !store.hasPopped()) pops.onRequestDropped();
    }

    /// Closes the connection without another reply.
    void endSilently() {
        dropUnsent();
        gracefulClose.expectInput();
    }

    /// Ends the connection's requests with those that the store has.
    private void dropUnsent() {
        ending = true;
        pending.dropWaiting();
        store.order().cancel();
    }

    /// Whether the client must see a closed connection in place of this request's error.
    boolean hidesErrorOf(RespRequest request) {
        return (isRetiring || celery.isCelery() || request.mayBlock() && blocking.isRetired())
                && request.isInterrupted();
    }

    private void startWaiting() {
        for (var next = next(); next != null; next = next()) {
            next.setStarted(server.turnNanos());
            initialized(dispatcher).start(next);
        }
    }

    private @Nullable RespRequest next() {
        return mayStart(pending.firstWaiting()) ? pending.next() : null;
    }

    /// Called before the error of a write that has failed because of the cluster. Requests behind
    /// it must not run, and only a closed connection tells the client where its pipeline has ended.
    ///
    /// @return whether there are such requests
    boolean endPipeline() {
        if (pending.isEmpty() && !reader.isUnderway() && !reader.hasUnparsed()) {
            store.order().resume();
            return false;
        }
        // A client that resends what has no reply must resend a transaction with its `MULTI`.
        if (session().multi().isOpen()) pending.dropLastEarlyReplies();
        gracefulClose.expectInput();
        endAfterThis();
        return true;
    }

    private void send() {
        var ctx = context();
        holdsReplies = session().subscriptions().awaitsConfirmation() && !isStopping;
        if (holdsReplies
                || (store.delaysReplies(pending.hasWaiting()) && !isClogged() && !isStopping))
            return;
        sender().send(ending && pending.isEmpty());
        memory.onRepliesWritten();
        // An ending connection discards what it reads, so that a client that still sends can read the replies.
        if ((ending || !isFull()) && !socket().isReading()
                && ctx.channel().isActive()) {
            timeouts.restartSilence();
            socket().setReading(true);
        }
    }

    private boolean isHeldBack() {
        return writes.isPaused() || (writes.isHeld() && !mayBeLastRequest()
                && memory.argumentBytes() + reader.heldBytes() > HELD_READ_BYTES_MAX);
    }

    /// Whether nothing has arrived behind the only request. If that fails, [#endPipeline] must know
    /// whether anything follows.
    private boolean mayBeLastRequest() {
        return pending.size() == 1 && !reader.isUnderway();
    }

    /// Whether nothing more is read from the socket for the moment.
    private boolean isFull() {
        if (isHeldBack() || reader.hasUnparsed() || reader.hasUsedUpTurn()) return true;
        var bounds = server.bounds();
        boolean authenticated = session().auth().isAuthenticated();
        // Only a connection that reads notices that its client is gone.
        if (authenticated && (unreadReplies.letReadOn() || blocking.isBlocked())) return false;
        if (reader.awaitsMemory(pending.isEmpty())) return true;
        int bytesMax = authenticated
                ? bounds.pipelineBytes()
                : RequestLimits.beforeAuth().requestBytesMax();
        if (authenticated && mayBeLastRequest()) return !channel().isWritable();
        return pending.size() >= bounds.pipelineMax() || memory.argumentBytes() > bytesMax
                || !channel().isWritable() || !pending.isEmpty() && server.memory().isScarce();
    }

    // The end.

    /// Called when the client has closed its side. It may still read the pending replies.
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        boolean endsTls = event instanceof SslCloseCompletionEvent && !sender().hasSentLast();
        if (!endsTls && !(event instanceof ChannelInputShutdownEvent)) return;
        writes.onInputEnd();
        blocking.onClientGone();
        pops.onClientGone();
        if (gracefulClose.onInputEnd(ctx.channel())) return;
        if (!reader.hasUnparsed()) ending = true;
        activate();
    }

    /// Closes the connection after the reply to the running command, and drops the requests behind it.
    public void endAfterThis() {
        ending = true;
        pending.dropWaiting();
        activate();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        unreadReplies.onWritabilityChanged(ctx.channel());
        timeouts.onWritabilityChanged();
        activate();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // The commands before a reset run, like those before a close.
        if (cause instanceof IOException) startLastRequests();
        fail(cause);
    }

    @Override
    public void fail(Throwable cause) {
        if (closed) return;
        server.clientPort().logFailure(channel(), cause);
        close();
    }

    /// Closes the connection at once. Requests that the store has continue without replies.
    public void close() {
        closed = true;
        dropUnsent();
        blocking.onClientGone();
        quota.close();
        writes.close();
        var _ = channel().close();
    }

    /// Closes the connection after the replies to all requests received so far. A transaction may
    /// arrive completely first, because Lettuce would resend its rest without the `MULTI`.
    void dismiss() {
        leaveBatch();
        endsAfterTransaction = isReceivingTransaction;
        if (!endsAfterTransaction) endInput();
    }

    private void endInput() {
        endsAfterTransaction = false;
        ending = true;
        gracefulClose.expectInput();
        activate();
    }

    /// Ends the blocking command, and closes the connection at the next one. Others still run.
    void retire() {
        if (isRetiring) return;
        isRetiring = true;
        busyNanos = server.nowNanos();
        blocking.onRetired();
    }

    Stream<RespRequest> runningWrites() {
        return pending.runningWrites();
    }

    boolean hasRequests() {
        return !pending.isEmpty();
    }

    /// Whether a [retiring][#retire] connection has had no request and no reply for a while.
    boolean isQuiet() {
        return pending.isEmpty() && !reader.hasUnparsed()
                && server.nowNanos() - busyNanos > GracefulClose.QUIET.toNanos();
    }

    @Override
    public boolean owesReplies() {
        return session().isListening()
                ? !pending.isEmpty()
                : !sender().hasSentLast() || sender().unsentBytes() > 0
                        || gracefulClose.isClientSending(timeouts.lastReadNanos());
    }

    /// Sends the replies that are ready, then closes the connection.
    public void flushAndClose() {
        isStopping = true;
        dropUnsent();
        retire();
        endTurn();
        GracefulClose.whenSent(channel());
    }

    /// Called every second.
    ///
    /// @param idleTimeout zero for none
    void closeIfStale(long nowNanos, Duration idleTimeout) {
        if (blocking.isBlocked() && !socket().isReading()) activate();
        if (endsAfterTransaction && pending.isEmpty() && socket().isReading()
                && nowNanos - timeouts.lastReadNanos() > GracefulClose.QUIET.toNanos())
            endInput();
        if (timeouts.isExceeded(nowNanos, idleTimeout)) close();
    }

    // State for commands and subscriptions.

    long nowNanos() {
        return server.nowNanos();
    }

    boolean isOpen() {
        return !closed;
    }

    /// Whether no request follows the pending ones.
    boolean isEnding() {
        return ending;
    }

    @Override
    public long id() {
        return session().id();
    }

    @Override
    public Login login() {
        return session().auth().login();
    }

    @Override
    public boolean isResp3() {
        return out().isResp3();
    }

    @Override
    public boolean hasSubscriptions() {
        return !session().subscriptions().isEmpty();
    }

    @Override
    public long readsStarted() {
        return pending.readsStarted();
    }

    @Override
    public long readsAnswered() {
        return pending.readsAnswered();
    }

    ClientTotals totals() {
        return totals;
    }

    boolean isCelery() {
        return celery.isCelery();
    }

    ConnectionPops pops() {
        return pops;
    }

    public ConnectionWait blocking() {
        return blocking;
    }

    /// See [PendingRequests#restartFrom].
    void restartFrom(RespRequest tried) {
        pending.restartFrom(tried);
        activate();
    }

    /// The time of a wait counts neither as idle nor as the latency of its request.
    void onWaitEnded(RespRequest request) {
        timeouts.restartSilence();
        request.setArrived(timeouts.lastReadNanos());
        pending.onWaitEnded(request);
    }

    public AdmissionShare share() {
        return share;
    }

    /// Whether a request waits because the store is busy with earlier ones.
    boolean waitsForTurn(long nowNanos) {
        return writes.stopsReading() || pending.waitsForTurn(nowNanos);
    }

    /// Whether a command waits for data, for replicas, or for the end of a pause.
    public boolean isBlocked() {
        var first = pending.first();
        return blocking.isBlocked() || (first == null
                ? server.node().pause().holds(pending.firstWaiting())
                : first.name().startsWith("wait"));
    }

    public Session session() {
        return initialized(session);
    }

    public RespWriter out() {
        return initialized(writer);
    }

    private ReplySender sender() {
        return initialized(sender);
    }

    private MessageOrder order() {
        return initialized(order);
    }

    @Override
    public boolean hasLoggedIn() {
        return session().auth().isAuthenticated()
                && (login() != Login.OPEN || server.config().password() != null);
    }

    @Override
    public Channel channel() {
        return context().channel();
    }

    void setLimits(boolean authenticated) {
        reader.setLimits(server.requestLimits(authenticated));
        sender().setLimits(authenticated);
    }

    public long idleSeconds() {
        return (nowNanos() - timeouts.lastReadNanos()) / 1_000_000_000;
    }

    ClientSocket socket() {
        return initialized(socket);
    }

    ChannelHandlerContext context() {
        return initialized(context);
    }

    private static <T> T initialized(@Nullable T part) {
        if (part == null) throw new IllegalStateException("not in a pipeline");
        return part;
    }
}
