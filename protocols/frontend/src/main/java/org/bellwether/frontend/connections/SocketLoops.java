package org.bellwether.frontend.connections;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.function.Supplier;

/// The loops that serve the sockets of clients. On a machine with cores to spare, these are further
/// threads: they make the system calls, do the work of TLS, parse requests and write the replies to plain
/// reads. The connections themselves stay on the node's loop (ADR 22).
public final class SocketLoops {
    /// System property for the number of further loops.
    public static final String COUNT_PROPERTY = "bellwether.socketLoops";
    private static final int COUNT_MAX = 64;
    /// The node's loop cannot keep more of them busy.
    private static final int USEFUL_MAX = 4;
    /// After this time, the node's loop looks at its own sockets and timers.
    private static final Duration TURN = Duration.ofMillis(2);
    private static final Duration ACCEPT_WAIT_MAX = Duration.ofSeconds(1);

    private final EventLoop node;
    private final EventLoopGroup acceptor;
    private final EventLoopGroup sockets;
    /// Each socket has a few events here at most: see [ClientSocket].
    private final PacedExecutor events;

    /// @param acceptor a further loop of the same kind
    /// @param sockets  further loops of the same kind, or the node's loop itself
    public SocketLoops(EventLoop node, EventLoopGroup acceptor, EventLoopGroup sockets) {
        this.acceptor = acceptor;
        this.node = node;
        this.sockets = sockets;
        this.events = new PacedExecutor(node, TURN);
    }

    /// Returns the number of further loops for this machine.
    ///
    /// @throws IllegalArgumentException if [#COUNT_PROPERTY] is invalid
    public static int count() {
        var forced = System.getProperty(COUNT_PROPERTY);
        if (forced == null) return countFor(Runtime.getRuntime().availableProcessors());
        if (forced.matches("[0-9]{1,2}") && Integer.parseInt(forced) <= COUNT_MAX)
            return Integer.parseInt(forced);
        throw new IllegalArgumentException(
                COUNT_PROPERTY + " must be from 0 to " + COUNT_MAX + ", not '" + forced + "'");
    }

    /// The node's loop, the disk, RocksDB and the garbage collector come first.
    static int countFor(int cores) {
        return Math.clamp(cores / 2 - 1, 0, USEFUL_MAX);
    }

    /// Returns a bootstrap that accepts on a thread of its own, and spreads the sockets over these loops.
    public ServerBootstrap newBootstrap() {
        return new ServerBootstrap().group(acceptor, sockets)
                .handler(new AcceptPacer(node, sockets, ACCEPT_WAIT_MAX));
    }

    /// Adds the last handler of a new socket. It is created and called on the node's loop, where it
    /// must use [ClientSocket] for listeners, timers and back-pressure. Called on the socket's loop.
    ///
    /// @param parser runs before the connection on a further loop, and passes on one message for each
    ///               buffer
    public void addConnection(Channel channel, Supplier<ChannelInboundHandler> parser,
            Supplier<ChannelInboundHandler> connection) {
        if (node.inEventLoop()) {
            channel.pipeline().addLast(connection.get());
        } else {
            channel.pipeline().addLast(parser.get(),
                    new SocketRelay(ClientSocket.relayed(channel, node, events), connection));
        }
    }
}
