package org.bellwether.resp;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.protocol.ParseResult;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.protocol.RequestParser;
import org.bellwether.resp.protocol.RespWriter;
import org.bellwether.server.NettyLoop;
import org.jspecify.annotations.Nullable;

/// Serves `PING`, `SET` and `GET` in front of another replicated map, with the sockets, parser and encoder of Bellwether: one
/// event loop, all requests of one turn handed over together, one write of replies per turn and connection.
///
/// It has no limits for clients, because it serves only a load generator.
public final class BenchFront {
    private final NettyLoop loop;
    private final Store store;
    private List<Put> puts = new ArrayList<>();
    private List<Connection> putters = new ArrayList<>();
    private List<Get> gets = new ArrayList<>();
    private boolean endQueued;

    /// The replicated map. Called on the event loop; its futures may complete on any thread.
    public interface Store {
        /// Completes when a majority has all writes, in this order.
        CompletableFuture<?> put(List<Put> puts);

        /// Completes when [#get] sees every write that was acknowledged before this call.
        CompletableFuture<?> readable();

        @Nullable
        Bytes get(Bytes key);
    }

    public record Put(Bytes key, Bytes value) {}

    private record Get(Connection from, Bytes key) {}

    private BenchFront(NettyLoop loop, Store store) {
        this.loop = loop;
        this.store = store;
    }

    /// Serves until the process ends.
    public static void open(EventLoops loops, InetSocketAddress at, Store store) {
        var loop = loops.next();
        var front = new BenchFront(new NettyLoop(loop), store);
        new ServerBootstrap().group(loop).channelFactory(loops.serverChannels())
                .option(ChannelOption.SO_BACKLOG, 1_024)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(front.new Connection());
                    }
                }).bind(at).syncUninterruptibly();
    }

    private void put(Connection from, Put put) {
        puts.add(put);
        putters.add(from);
        queueEnd();
    }

    private void get(Get get) {
        gets.add(get);
        queueEnd();
    }

    private void queueEnd() {
        if (endQueued) return;
        endQueued = true;
        loop.atEndOfTurn(this::endTurn);
    }

    private void endTurn() {
        endQueued = false;
        if (!puts.isEmpty()) {
            var waiting = putters;
            var written = puts;
            putters = new ArrayList<>();
            puts = new ArrayList<>();
            var _ = store.put(written).whenComplete((_, failed) -> loop.execute(() -> {
                for (var each : waiting)
                    each.putDone(failed);
            }));
        }
        if (!gets.isEmpty()) {
            var asked = gets;
            gets = new ArrayList<>();
            var _ = store.readable().whenComplete((_, failed) -> loop.execute(() -> {
                for (var each : asked)
                    each.from.getDone(failed, each.key);
            }));
        }
    }

    /// One client. All requests in flight are either writes or reads; the other kind waits. So replies come in order, and a
    /// client sees its own writes.
    private final class Connection extends ChannelInboundHandlerAdapter {
        private final RequestParser parser = new RequestParser(RequestLimits.of(Limits.DEFAULT));
        private final ArrayDeque<Arguments> waiting = new ArrayDeque<>();
        private @Nullable ChannelHandlerContext context;
        private @Nullable RespWriter writer;
        private int underway;
        private boolean underwayReads;
        private boolean flushQueued;

        @Override
        public void handlerAdded(ChannelHandlerContext added) {
            context = added;
            writer = new RespWriter(added.alloc());
        }

        @Override
        public void channelRead(ChannelHandlerContext from, Object message) {
            var arrived = (ByteBuf) message;
            try {
                var in = ByteBuffer.wrap(ByteBufUtil.getBytes(arrived));
                for (var next = parser
                        .next(in); next != ParseResult.Incomplete.INSTANCE; next = parser
                                .next(in)) {
                    if (!(next instanceof ParseResult.Request request)) {
                        var _ = from.close();
                        return;
                    }
                    waiting.add(request.arguments());
                }
            } finally {
                arrived.release();
            }
            start();
        }

        private void start() {
            while (!waiting.isEmpty()) {
                var next = waiting.getFirst();
                boolean read = next.is(0, "get") && next.count() == 2;
                boolean write = next.is(0, "set") && next.count() == 3;
                if (underway > 0 && !(read && underwayReads) && !(write && !underwayReads)) return;
                waiting.removeFirst();
                if (read || write) {
                    underway++;
                    underwayReads = read;
                }
                if (read)
                    get(new Get(this, next.bytes(1)));
                else if (write)
                    put(this, new Put(next.bytes(1), next.bytes(2)));
                else
                    answer(next);
            }
        }

        private void answer(Arguments request) {
            var out = reply();
            if (request.is(0, "ping")) {
                out.simpleString("PONG");
            } else if (request.is(0, "config") && request.count() == 3 && request.is(1, "get")) {
                // redis-benchmark sends this before it starts.
                out.array(2);
                out.bulkString(request.bytes(2));
                out.bulkString("");
            } else {
                out.error("ERR unknown command '" + request.text(0) + "'");
            }
        }

        private RespWriter reply() {
            var out = writer;
            if (out == null) throw new IllegalStateException("not on a channel yet");
            if (!flushQueued) {
                flushQueued = true;
                loop.atEndOfTurn(this::flush);
            }
            return out;
        }

        private void flush() {
            flushQueued = false;
            if (context == null || writer == null) return;
            var bytes = writer.take();
            if (bytes != null) {
                var _ = context.writeAndFlush(bytes, context.voidPromise());
            }
        }

        private void putDone(@Nullable Throwable failed) {
            if (failed == null)
                reply().ok();
            else
                reply().error("UNKNOWN " + failed.getMessage());
            ended();
        }

        private void getDone(@Nullable Throwable failed, Bytes key) {
            var found = failed == null ? store.get(key) : null;
            if (failed != null)
                reply().error("ERR " + failed.getMessage());
            else if (found == null)
                reply().nullBulkString();
            else
                reply().bulkString(found);
            ended();
        }

        private void ended() {
            underway--;
            if (underway == 0) start();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext from, Throwable broken) {
            var _ = from.close();
        }
    }
}
