package org.bellwether.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelPromise;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.frontend.connections.CancellableCall;
import org.bellwether.frontend.connections.RequestStatistics;
import org.bellwether.frontend.security.UserStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One call of a client, by gRPC or as JSON. It is used on the node's loop. After its end, all methods
/// do nothing.
///
/// Requests are passed on one at a time, and only while the client reads the responses. Those that
/// wait, and responses that are not sent yet, count as the connection's memory.
public abstract sealed class Rpc permits GrpcRpc, JsonRpc {
    /// The limit for one request, which is etcd's.
    public static final int MESSAGE_BYTES_MAX = 2 * 1024 * 1024;
    private static final Logger log = LoggerFactory.getLogger(Rpc.class);
    private static final int UNSENT_BYTES_MAX = 256 * 1024;
    /// The objects of a call, or of a request.
    private static final int OVERHEAD_BYTES = 512;
    /// So much is granted even if the memory is full, as a renewal of a lease needs it.
    private static final int SMALL_BYTES = 16 * 1024;

    final RpcClient client;
    final RpcMethod method;
    private final long beganNanos = System.nanoTime();
    private final Queue<Arrival> inbox = new ArrayDeque<>(1);
    private final ResponseQueue responses = new ResponseQueue(this);
    private final List<Runnable> onEnd = new ArrayList<>(0);
    private List<Runnable> onWritable = List.of();
    private @Nullable Receiver receiver;
    private @Nullable UserStore store;
    private boolean requiresLeader;
    private long heldBytes;
    private long unsentBytes;
    /// The request that the receiver has; null if it waits for one.
    private @Nullable Arrival current;
    private boolean isDelivering;
    private boolean hasInputEnded;
    private boolean hasEnded;

    private record Arrival(long memory, Supplier<Message> parse) {}

    /// Handles the requests of one call. Its methods may throw an [RpcError].
    public interface Receiver {
        /// The next request follows after [Rpc#receiveNext].
        void receive(Message request);

        /// Called, perhaps more than once, when no more requests follow.
        default void endOfInput() {}
    }

    Rpc(RpcClient client, RpcMethod method) {
        this.client = client;
        this.method = method;
    }

    // The transport's side.

    /// @param token null if the client has sent none
    final void begin(@Nullable CharSequence token, boolean needsLeader) {
        requiresLeader = needsLeader;
        client.add(this);
        guard(() -> {
            hold(OVERHEAD_BYTES);
            store = client.storeFor(token, method.needsLogin());
            receiver = method.receivers().apply(this);
        });
    }

    /// @param bytes its size
    /// @param parse called when its turn has come, because a parsed request can be many times as large
    /// @throws RpcError if there is no memory for it
    final void received(int bytes, Supplier<Message> parse) {
        if (hasEnded) return;
        var arrival = new Arrival(OVERHEAD_BYTES + 2L * bytes, parse);
        hold(arrival.memory);
        inbox.add(arrival);
        deliver();
    }

    final void inputEnded() {
        hasInputEnded = true;
        deliver();
    }

    private void deliver() {
        if (isDelivering) return;
        isDelivering = true;
        guard(() -> {
            var to = Objects.requireNonNull(receiver);
            while (current == null && isWritable() && !inbox.isEmpty()) {
                var request = inbox.remove();
                current = request;
                to.receive(request.parse.get());
            }
            if (!hasEnded && current == null && inbox.isEmpty() && hasInputEnded) to.endOfInput();
        });
        isDelivering = false;
    }

    /// Returns a promise for the write of so many bytes.
    final ChannelPromise sending(int bytes) {
        unsentBytes += bytes;
        client.memory().addUnsent(bytes);
        client.flushSoon();
        return client.channel().newPromise().addListener(_ -> {
            boolean wasFull = unsentBytes >= UNSENT_BYTES_MAX;
            unsentBytes -= bytes;
            client.memory().addUnsent(-bytes);
            if (wasFull && isWritable()) client.channel().eventLoop().execute(this::resume);
        });
    }

    final void resume() {
        var tasks = onWritable;
        onWritable = List.of();
        tasks.forEach(this::guard);
        deliver();
    }

    /// Whether responses can still be written, even if the call has ended.
    abstract boolean isConnected();

    abstract void write(Message response);

    /// Returns all bytes of a response with these events, for [#writeSlice].
    abstract ByteString frame(WatchResponse head, ByteString events);

    abstract void writeSlice(ByteBuf slice, ChannelPromise sent);

    /// @param keyBytes the size of all [parts][#writeKeys], as [RangeResponse]s
    abstract void writeHead(RangeResponse head, long keyBytes);

    abstract void writeKeys(byte[] part);

    /// @param error null for a success
    abstract void writeEnd(@Nullable RpcError error);

    /// Ends the call without a response, because the client has left.
    final void cancel() {
        if (hasEnded) return;
        hasEnded = true;
        release(heldBytes);
        inbox.clear();
        client.remove(this);
        onEnd.forEach(Runnable::run);
    }

    final boolean isStreamThatRequiresLeader() {
        return requiresLeader && method.shape() != RpcMethod.Shape.ONE_TO_ONE;
    }

    // The side of the services.

    /// Returns the store as the client may use it.
    public final UserStore store() {
        return Objects.requireNonNull(store);
    }

    public final InetAddress clientAddress() {
        return client.address();
    }

    public final boolean hasEnded() {
        return hasEnded;
    }

    /// Whether the client has left all responses on its connection unread for some seconds.
    public final boolean isClientStalled() {
        return client.memory().isStalled(System.nanoTime());
    }

    /// Closes the connection, because other clients need its memory.
    public final void evictClient() {
        client.evict(client.recount());
    }

    /// Performs a write for which the client has permission, within the limits for all clients.
    public final void perform(Command command, Duration timeout, Consumer<Outcome> done) {
        var call = cancellable(guarded(done));
        store().whenAllowed(command, timeout, guarded(left -> client.write(command, left, call)),
                call);
    }

    /// Returns a caller whose write is dropped if this call ends before the write has left the node.
    public final CancellableCall cancellable(Consumer<Outcome> done) {
        return new CancellableCall(() -> hasEnded, done);
    }

    /// Runs a task unless the call has ended. An exception ends the call, and not the node.
    public final void guard(Runnable task) {
        if (hasEnded) return;
        try {
            task.run();
        } catch (RpcError error) {
            fail(error);
        } catch (RuntimeException bug) {
            log.error("a request from an etcd client has failed", bug);
            fail(RpcError.Code.INTERNAL.error("the request has failed; the node's log says why"));
        }
    }

    public final <T> Consumer<T> guarded(Consumer<T> task) {
        return value -> guard(() -> task.accept(value));
    }

    /// Returns the node's loop, for work that outlives this call.
    public final ScheduledExecutorService loop() {
        return client.channel().eventLoop();
    }

    /// Runs a task after a pause, unless the call has ended by then.
    public final void later(Duration pause, Runnable task) {
        var _ = client.channel().eventLoop().schedule(() -> guard(task), pause.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    /// Counts memory until it is released, or the call ends.
    ///
    /// @throws RpcError if the clients use too much
    public final void hold(long bytes) {
        if (hasEnded) return;
        if (bytes > 0 && heldBytes + bytes > SMALL_BYTES && !client.memory().admit(bytes))
            throw RpcError.Known.TOO_MANY_REQUESTS.error();
        heldBytes += bytes;
        client.memory().add(bytes);
    }

    /// Whether memory is too scarce for each of thousands of calls to hold so much.
    public final boolean isMemoryScarceFor(long bytes) {
        return bytes > 2 * SMALL_BYTES
                ? client.memory().isScarce()
                : bytes > 2 * OVERHEAD_BYTES && !client.memory().hasAmpleRoom(bytes);
    }

    public final void release(long bytes) {
        long released = Math.min(bytes, heldBytes);
        heldBytes -= released;
        client.memory().add(-released);
    }

    public final void receiveNext() {
        if (current != null) release(current.memory);
        current = null;
        deliver();
    }

    /// Whether the client has read most of the responses so far.
    public final boolean isWritable() {
        return !hasEnded && unsentBytes < UNSENT_BYTES_MAX && responses.isEmpty();
    }

    public final void whenWritable(Runnable task) {
        if (isWritable())
            task.run();
        else
            onWritable = Stream.concat(onWritable.stream(), Stream.of(task)).toList();
    }

    /// @param task runs however the call ends, or at once if it has; it must not throw
    public final void onEnd(Runnable task) {
        if (hasEnded)
            task.run();
        else
            onEnd.add(task);
    }

    /// Sends one of several responses.
    public final void send(Message response) {
        if (hasEnded) return;
        responses.add(() -> {
            if (isConnected()) write(response);
        });
    }

    public abstract EventEncoding eventEncoding();

    /// Sends a response of a watch, after the first one of its stream.
    ///
    /// @param events in the [#eventEncoding]. The caller counts them until [#whenSharedSent]
    public final void sendShared(WatchResponse head, ByteString events) {
        if (!hasEnded) responses.addInSlices(frame(head, events));
    }

    /// @param task runs when the shared events so far have left, or the client has, even if the
    ///             call has ended; it must not throw
    public final void whenSharedSent(Runnable task) {
        responses.add(task);
    }

    /// Sends the only response.
    public final void answer(Message response) {
        send(response);
        finish();
    }

    /// Begins the only response, whose keys follow by [#sendKeys]. Then comes [#finish].
    ///
    /// @param keyBytes the size of all parts
    public final void sendHead(RangeResponse head, long keyBytes) {
        if (!hasEnded) writeHead(head, keyBytes);
    }

    /// @param part an encoded [RangeResponse] with keys, and no other field
    public final void sendKeys(byte[] part) {
        if (!hasEnded && part.length > 0) writeKeys(part);
    }

    public final void finish() {
        end(null);
    }

    public final void fail(RpcError error) {
        // Go's client gives up a stream for good at "no leader", also one that has asked for none.
        boolean mustGoOn = method.shape() != RpcMethod.Shape.ONE_TO_ONE
                && error.text().equals(RpcError.Known.NO_LEADER.text())
                && (!requiresLeader || client.nodeKnowsLeader());
        end(mustGoOn ? RpcError.Known.TIMED_OUT.error() : error);
    }

    private void end(@Nullable RpcError error) {
        if (hasEnded) return;
        if (method.shape() == RpcMethod.Shape.ONE_TO_ONE) {
            client.statistics().record(method.operation(),
                    error == null ? RequestStatistics.Ending.OK : error.ending(),
                    System.nanoTime() - beganNanos);
        }
        cancel();
        responses.add(() -> {
            if (isConnected()) writeEnd(error);
            client.flushSoon();
        });
    }
}
