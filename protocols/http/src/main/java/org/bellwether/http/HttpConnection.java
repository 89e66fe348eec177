package org.bellwether.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.contract.NodeLimits;
import org.bellwether.frontend.connections.ClientConnection;
import org.bellwether.frontend.connections.ClientMemory;
import org.bellwether.frontend.connections.ClientQuota;
import org.bellwether.frontend.connections.ClientWrites;
import org.bellwether.frontend.connections.GracefulClose;
import org.bellwether.frontend.connections.LargeRequest;
import org.bellwether.frontend.connections.UnreadReplies;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.ConnectionLogin;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.ReplyMemory;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Target;
import org.jspecify.annotations.Nullable;

/// Decodes the requests of one connection, starts them, and sends the replies in the order of the
/// requests.
///
/// Requests may be pipelined. A connection sees its own earlier writes: a read starts after the
/// replies to all earlier writes, and a write after the replies to all earlier reads. Consecutive
/// writes start together and share a log entry. While too many requests wait, nothing is read.
///
/// While the client does not read its replies, no request starts and no reply is written. But this
/// reads on, because the client may send all its requests before it reads the first reply
/// ([UnreadReplies]). [ClientMemory] limits the memory of all clients together.
///
/// The connection closes after a request that asks for it, after the client has closed its sending
/// side, and after bytes that cannot be understood. In each case it reads no more requests, answers
/// those that it has read, and closes after the last reply.
final class HttpConnection extends ChannelInboundHandlerAdapter implements ClientConnection {
    /// Replaces the head of a request that was refused before its head was complete.
    private static final HttpRequest NO_HEAD = new DefaultHttpRequest(HttpVersion.HTTP_1_1,
            HttpMethod.GET, "/");

    private final HttpServer server;
    private final RequestDecoder decoder;
    private @Nullable ChannelHandlerContext context;

    private @Nullable HttpRequest head;
    private final BodyBuffer body;
    private boolean continuePending;

    private final ConnectionLogin login;
    /// Nothing more of the body is read until its password is checked.
    private boolean bodyAwaitsLogin;
    /// No later request starts until the password of a started one is checked, because that one may
    /// have to hold the connection.
    private boolean requestAwaitsLogin;
    private final ClientQuota quota;
    private final ClientWrites writes;
    /// Size of the requests that are not answered yet.
    private long requestBytes;
    private final Deque<HttpCall> waiting = new ArrayDeque<>();
    private final Deque<HttpCall> started = new ArrayDeque<>();
    private int runningRequests;
    private boolean runningAreWrites;
    private boolean isStarting;
    private final ResponseWriter responses;

    /// No request is accepted after those in the queues.
    private boolean draining;
    private final GracefulClose closing = new GracefulClose(System::nanoTime);
    private final UnreadReplies unreadReplies;
    /// When the connection last became writable, or stopped being writable.
    private long lastWritableNanos = System.nanoTime();

    /// @param from the client's address
    HttpConnection(HttpServer server, RequestDecoder decoder, InetAddress from) {
        this.server = server;
        this.decoder = decoder;
        this.login = server.newLogin(from);
        this.quota = new ClientQuota(server.port().memory(), server.unsentBytesMax());
        this.writes = new ClientWrites(server.writes(), this::startLater);
        this.body = new BodyBuffer(server.limits(), () -> new LargeRequest(this, quota));
        this.responses = new ResponseWriter(server, this::closeGracefully, this::onStreamEnd,
                this::onBackedUp);
        this.unreadReplies = new UnreadReplies(server.port().memory(), this,
                () -> resumeReading(channel()));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!server.port().add(this)) {
            draining = true;
            var _ = ctx.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        draining = true;
        quota.close();
        writes.close();
        quota.onDisconnected();
        body.clear();
        waiting.forEach(this::releaseAfterReply);
        waiting.clear();
        for (var request : started)
            if (request.reply != null) releaseAfterReply(request);
        responses.close();
        // Closes the backups that wait behind the one that is being sent.
        for (var request : started)
            if (request.reply != null && request.reply.stream != null) request.reply.stream.close();
        server.port().remove(this);
    }

    // Decode requests.

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        responses.onRead();
        try {
            if (draining) return;
            if (message instanceof HttpRequest request) onHead(request);
            if (message instanceof HttpContent content) onContent(content);
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        responses.onReadComplete(ctx);
    }

    private void onHead(HttpRequest request) {
        head = request;
        body.clear();
        var refusal = Framing.refusal(request, server.limits());
        if (refusal != null) {
            refuse(refusal);
        } else if (HttpUtil.is100ContinueExpected(request)) {
            continuePending = true;
            sendPendingContinue();
        }
    }

    /// Sends `100 Continue` only after the replies to earlier requests, because the client would
    /// take it for one of them.
    private void sendPendingContinue() {
        if (!continuePending || isBusy()) return;
        continuePending = false;
        decoder.restartTimers();
        var _ = context().writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1,
                HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }

    private void onContent(HttpContent content) {
        var request = head;
        if (request == null) return;
        continuePending = false;
        if (content.decoderResult().isFailure()) {
            refuse(Framing.unreadableBody(content.decoderResult().cause(), server.limits()));
            return;
        }
        long length = (long) body.length() + content.content().readableBytes();
        var tooLarge = Framing.refusalOfBody(request, length, server.limits());
        if (tooLarge != null) {
            refuse(tooLarge);
            return;
        }
        int more = content.content().readableBytes();
        // The client could not read a refusal before it reads the replies to its earlier requests.
        if (more > 0 && channel().isWritable() && !server.port().memory().admit(more)) {
            refuse(ProblemResponse.memoryFull(server.port().memory().bytesMax()));
            return;
        }
        quota.add(more);
        body.append(content.content(), request);
        if (content instanceof LastHttpContent) {
            head = null;
            if (!HttpUtil.isKeepAlive(request)) draining = true;
            enqueue(body.take(request));
        } else if (!bodyAwaitsLogin && login.isStranger()) {
            logInBeforeBody(request);
        }
        writes.received(body.isLarge() ? 0 : body.length());
        if (body.isLarge() ? isFull() : writes.stopsReading())
            channel().config().setAutoRead(false);
        if (!channel().isWritable()) onBackedUp();
    }

    private void onBackedUp() {
        recount();
        server.port().memory().evictIfOverLimit();
    }

    /// A client that has not logged in cannot make the node hold more of a body than one read of the
    /// socket returns.
    private void logInBeforeBody(HttpRequest request) {
        var store = login.find(RouteAccess.USER, request);
        if (store != null) {
            refuse(RouteAccess.loginNeeded());
            return;
        }
        bodyAwaitsLogin = true;
        channel().config().setAutoRead(false);
        login.check(request, refusal -> {
            bodyAwaitsLogin = false;
            if (refusal != null && request.equals(head) && !draining) refuse(refusal);
            resumeReading(channel());
        });
    }

    /// Answers with an error and closes, because the following bytes cannot be understood.
    private void refuse(Reply refusal) {
        var request = head == null ? NO_HEAD : head;
        head = null;
        body.clear();
        writes.received(0);
        continuePending = false;
        draining = true;
        closing.expectInput();
        enqueue(new HttpCall(request, Bytes.EMPTY, refusal));
    }

    /// The client has closed its sending side. It may still wait for replies.
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) return;
        writes.onInputEnd();
        responses.endStreams();
        if (!closing.onInputEnd(ctx.channel())) drain(Framing.incompleteRequest());
    }

    /// Answers the requests that have arrived, reads no more, and closes.
    ///
    /// @param refusal the reply to a request that is incomplete
    void drain(Reply refusal) {
        responses.endStreams();
        if (draining) return;
        if (decoder.isReceivingRequest()) {
            refuse(refusal);
            return;
        }
        draining = true;
        closing.expectInput();
        // This also waits for replies that are written but not sent.
        if (!isBusy())
            context().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(this::closeGracefully);
    }

    @Override
    public boolean owesReplies() {
        if (!draining || responses.isStreaming()) return false;
        var unsent = channel().unsafe().outboundBuffer();
        return isBusy() || unsent != null && unsent.totalPendingWriteBytes() > 0
                || closing.isClientSending(decoder.lastBytesNanos());
    }

    // Start requests.

    private boolean isBusy() {
        return !waiting.isEmpty() || !started.isEmpty() || responses.isStreaming();
    }

    private int pendingRequests() {
        return waiting.size() + started.size();
    }

    private void enqueue(HttpCall request) {
        waiting.addLast(request);
        requestBytes += request.bytes;
        startReady();
        if (!draining && isFull()) channel().config().setAutoRead(false);
    }

    private boolean isFull() {
        return writes.stopsReading() || bodyAwaitsLogin || !unreadReplies.letReadOn()
                && (pendingRequests() >= server.limits().httpPipelineMax()
                        || requestBytes > server.pipelineBytesMax()
                        || pendingRequests() > 0 && server.port().memory().isScarce()
                        || body.isLarge() && body.awaitsMemory(!isBusy(), this::startLater));
    }

    private void startLater() {
        context().executor().execute(() -> {
            startReady();
            resumeReading(channel());
        });
    }

    private void startReady() {
        isStarting = true;
        while (!waiting.isEmpty() && canStart(waiting.getFirst())) {
            var next = waiting.removeFirst();
            started.addLast(next);
            runningRequests++;
            runningAreWrites = next.isWrite();
            if (Target.asksForTiming(next.head.uri())) next.startedNanos = System.nanoTime();
            run(next);
        }
        if (runningRequests == 1) writes.startWaitingRead();
        isStarting = false;
    }

    private boolean canStart(HttpCall next) {
        if (!channel().isWritable() || quota.isFull(writes.expectedBytes()) || writes.isHeld()
                || requestAwaitsLogin)
            return false;
        if (runningRequests == 0) return true;
        return next.isWrite() == runningAreWrites
                && (runningAreWrites || runningRequests < NodeLimits.HTTP_READS_MAX);
    }

    private void run(HttpCall request) {
        var answer = request.refusal == null
                ? server.browsers().answer(request.head)
                : request.refusal;
        if (answer != null) {
            onReply(request, answer);
            return;
        }
        try {
            var target = Target.parse(request.asksAboutServer() ? "/" : request.head.uri());
            var route = server.routes().find(request.head.method(), target.path());
            var store = login.find(route.access(), request.head);
            if (store == null) {
                logIn(request);
                return;
            }
            server.port().users().addRequests(store.login().user(), 1);
            var refusal = route.access().refusal(store);
            if (refusal != null) {
                onReply(request, refusal);
                return;
            }
            route.perform(new Exchange(this, store, writes, request.head, target, request.body,
                    memoryFor(request), reply -> onReply(request, reply)));
        } catch (BadRequest bad) {
            onReply(request, ProblemResponse.badRequest(bad.detail()));
        } catch (RuntimeException bug) {
            // The outcome is unknown. The client learns that from a connection that closes without
            // a reply.
            releaseAfterReply(request);
            exceptionCaught(context(), bug);
        }
    }

    /// Checks the password of a request, and performs the request then.
    private void logIn(HttpCall request) {
        requestAwaitsLogin = true;
        login.check(request.head, refusal -> {
            requestAwaitsLogin = false;
            if (!channel().isActive()) {
                releaseAfterReply(request);
                return;
            }
            if (refusal == null) {
                run(request);
            } else {
                onReply(request, refusal);
            }
            if (!isStarting) startReady();
        });
    }

    // Send replies.

    private void onReply(HttpCall request, Reply reply) {
        if (request.reply != null) throw new IllegalStateException("a request was answered twice");
        // Nothing will read this stream, and it may use a scarce resource, so it closes before its
        // turn.
        if (reply.stream != null
                && (request.dropped || request.wantsHeadersOnly() || !channel().isActive()))
            reply.stream.close();
        // Their items can have megabytes, which would not be counted.
        reply.gaps = List.of();
        runningRequests--;
        request.reply = request.dropped ? reply : reserveMemory(request, reply);
        request.record(request.reply, server.port().requests());
        if (reply.excess != null && request.isWrite())
            server.port().refusedWrites().add(reply.excess.toString());
        if (reply.status.equals(HttpResponseStatus.INSUFFICIENT_STORAGE))
            server.port().refusedWrites().addWithoutSpace();
        if (request.dropped || !channel().isActive()) releaseAfterReply(request);
        if (request.dropped) return;
        if (request.endsAtClose(request.reply)) closeAfter(request);
        var ctx = context();
        sendReady(ctx);
        responses.flushSoon(ctx, isBusy());
        if ((!waiting.isEmpty() || writes.isHeld()) && !isStarting)
            ctx.executor().execute(this::startReady);
        resumeReading(ctx.channel());
    }

    /// Closes after this reply, whose body lasts until the connection closes. The later requests
    /// are dropped. Those that have started are reads.
    private void closeAfter(HttpCall last) {
        // The client asked to keep the connection open, so it may be sending.
        if (!draining) closing.expectInput();
        draining = true;
        continuePending = false;
        head = null;
        body.clear();
        waiting.forEach(this::drop);
        waiting.clear();
        while (started.getLast() != last)
            drop(started.removeLast());
    }

    private void drop(HttpCall request) {
        request.dropped = true;
        releaseAfterReply(request);
        requestBytes -= request.bytes;
        quota.replyWritten(request.replyBytes);
        if (request.reply != null && request.reply.stream != null) request.reply.stream.close();
    }

    /// Refuses a read whose reply does not fit into memory. The reply to a write is always sent,
    /// because the write was performed.
    private Reply reserveMemory(HttpCall request, Reply reply) {
        quota.replyWritten(request.replyBytes);
        request.replyBytes = 0;
        var noRoom = request.isWrite() ? null : memoryFor(request).refusalOf(reply.body.length);
        if (noRoom != null) return noRoom;
        request.replyBytes = reply.stream == null ? reply.body.length : reply.stream.heldBytes();
        quota.addReply(request.replyBytes);
        return reply;
    }

    private ReplyMemory memoryFor(HttpCall request) {
        return new ReplyMemory(server.port().memory(), this, context().executor(), () -> {
            if (request.large == null) request.large = new LargeRequest(this, quota);
            return request.large;
        }, more -> {
            request.replyBytes += more;
            quota.addReply(more);
        });
    }

    private void releaseAfterReply(HttpCall request) {
        if (request.large != null) request.large.releaseAfterReply();
    }

    private void sendReady(ChannelHandlerContext ctx) {
        while (!started.isEmpty() && !responses.isStreaming() && ctx.channel().isWritable()) {
            var first = started.getFirst();
            if (first.reply == null) break;
            started.removeFirst();
            requestBytes -= first.bytes;
            quota.replyWritten(first.replyBytes);
            releaseAfterReply(first);
            responses.write(ctx, first, first.reply, draining && !isBusy());
        }
        quota.onRepliesWritten(ctx.channel());
        sendPendingContinue();
        recount();
    }

    @Override
    public long recount() {
        var unsent = channel().unsafe().outboundBuffer();
        return quota
                .count(decoder.heldBytes() + responses.heldBytes() + body.length() + requestBytes
                        + (unsent == null ? 0 : unsent.totalPendingWriteBytes()));
    }

    @Override
    public void evict(long held) {
        server.port().logEviction(channel(), held);
        // The channel may close later. Until then this connection would still count as the largest.
        quota.close();
        draining = true;
        var _ = context().close();
    }

    /// A draining connection discards what it reads, so that a client that still sends can read the
    /// replies.
    private void resumeReading(Channel channel) {
        if (channel.config().isAutoRead() || !channel.isActive() || !draining && isFull()) return;
        decoder.restartTimers();
        channel.config().setAutoRead(true);
    }

    private void onStreamEnd() {
        var ctx = context();
        sendReady(ctx);
        if (draining && !isBusy()) {
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(this::closeGracefully);
        } else {
            ctx.flush();
            resumeReading(ctx.channel());
        }
    }

    private void closeGracefully(Future<?> lastReply) {
        closing.start(channel(), lastReply);
    }

    // Back-pressure, timeouts and errors.

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        lastWritableNanos = System.nanoTime();
        // Runs later, because this may be called from within a write.
        if (ctx.channel().isWritable()) ctx.executor().execute(this::onWritable);
        unreadReplies.onWritabilityChanged(ctx.channel());
    }

    /// The client has read replies, so more can be sent.
    private void onWritable() {
        var ctx = context();
        if (!ctx.channel().isOpen()) return;
        responses.onWritable();
        sendReady(ctx);
        ctx.flush();
        if (!isStarting) startReady();
        resumeReading(ctx.channel());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        server.port().logFailure(ctx.channel(), cause);
        draining = true;
        var _ = ctx.close();
    }

    /// Closes the connection if it is unused, and refuses a request that takes too long. Called
    /// periodically.
    void closeIfStale(long nowNanos, HttpTimeouts timeouts) {
        if (closing.isDiscardingInput()) {
            if (closing.isTimedOut(nowNanos, decoder.lastBytesNanos(), timeouts.linger(),
                    timeouts.request())) {
                var _ = context().close();
            }
            return;
        }
        long silence = nowNanos - decoder.lastBytesNanos();
        boolean waitsForNode = isBusy() && channel().isWritable();
        long sinceWritable = nowNanos - lastWritableNanos;
        // The time includes the handshake of TLS, whose bytes the decoder does not see.
        var idleMax = login.isStranger() ? timeouts.head() : timeouts.idle();
        if (Math.min(silence, sinceWritable) > idleMax.toNanos() && !waitsForNode
                && !bodyAwaitsLogin) {
            var _ = context().close();
        } else if (responses.isStreaming() && !channel().isWritable()
                && sinceWritable > timeouts.linger().toNanos()
                && server.port().memory().isScarce()) {
            // Other streams wait for this memory.
            evict(recount());
        } else if (!draining && !continuePending && decoder.isReceivingRequest()
                && channel().config().isAutoRead()
                && timeouts.isLate(head != null, nowNanos - decoder.requestStartNanos(), silence)) {
            refuse(ProblemResponse.of(HttpResponseStatus.REQUEST_TIMEOUT, "request_timeout",
                    "the request did not arrive completely in time; nothing was done"));
        }
    }

    @Override
    public boolean hasLoggedIn() {
        return login.hasLoggedIn();
    }

    @Override
    public String user() {
        return login.user();
    }

    /// Sends the replies that are written, and closes.
    void flushAndClose() {
        draining = true;
        GracefulClose.whenSent(channel());
    }

    private ChannelHandlerContext context() {
        var current = context;
        if (current == null) throw new IllegalStateException("not in a pipeline");
        return current;
    }

    @Override
    public Channel channel() {
        return context().channel();
    }
}
