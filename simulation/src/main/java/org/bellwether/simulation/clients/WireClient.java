package org.bellwether.simulation.clients;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.bellwether.simulation.cluster.PortSettings;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.sockets.SimulatedSocket;
import org.bellwether.simulation.sockets.TcpStream;
import org.bellwether.simulation.sockets.TcpStream.End;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.World;

/// The client's end of one connection to a node's Redis port. It sends bytes, and matches the
/// replies to its commands by their order, as a client library does.
public final class WireClient {

    private static final int NARROW_WINDOW_BYTES = 512;
    private static final int WINDOW_BYTES = 64 * 1024;
    /// Far sooner than in production, so that a run need not wait.
    private static final long PROBES_END = 15 * World.SECOND;

    private final World world;
    private final int node;
    private final TcpStream output;
    private final TcpStream input;
    private final SimulatedSocket peer;
    private final StringBuilder unflushed = new StringBuilder();
    private final StringBuilder unparsed = new StringBuilder();
    private final Deque<Sent> unanswered = new ArrayDeque<>();
    private Consumer<WireReply> onMessage = _ -> {
    };
    private Runnable onClosed = () -> {
    };
    private long sentBytes;
    private long answeredBytes;
    private long parsedBytes;
    private long readsFrom;
    private boolean isClosed;

    /// @param end the offset behind the command
    private record Sent(long end, Consumer<WireReply> onReply) {}

    public WireClient(World world, Chance chance, SimulatedNode host, PortSettings port) {
        this.world = world;
        this.node = host.index();
        this.output = new TcpStream(world, chance, WINDOW_BYTES);
        this.input = new TcpStream(world, chance,
                port.isNarrow() ? NARROW_WINDOW_BYTES : WINDOW_BYTES);
        this.peer = new SimulatedSocket(/* input= */ output, /* output= */ input);
        input.onArrival(this::read);
        host.accept(port, peer);
    }

    /// Sets the listener for the end of the connection, whichever side causes it.
    public void onClosed(Runnable listener) {
        onClosed = listener;
    }

    public void onMessage(Consumer<WireReply> listener) {
        onMessage = listener;
    }

    /// Sends a command, together with the others of the same moment.
    ///
    /// @param command its words, separated by spaces
    public void send(String command, Consumer<WireReply> onReply) {
        if (unflushed.isEmpty()) world.after(0, this::flush);
        var words = command.split(" ", -1);
        int start = unflushed.length();
        unflushed.append('*').append(words.length).append("\r\n");
        for (var word : words)
            unflushed.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        sentBytes += unflushed.length() - start;
        unanswered.addLast(new Sent(sentBytes, onReply));
        world.note(node, "is sent", command, command.hashCode());
    }

    public CompletableFuture<WireReply> send(String command) {
        var reply = new CompletableFuture<WireReply>();
        send(command, reply::complete);
        return reply;
    }

    /// Sends commands whose replies do not matter.
    public void sendAll(String... commands) {
        for (var command : commands) {
            var _ = send(command);
        }
    }

    private void flush() {
        output.write(unflushed.toString());
        unflushed.setLength(0);
    }

    /// Lets the replies fill the socket for a while.
    public void pauseReading(long nanos) {
        readsFrom = world.now() + nanos;
        world.at(readsFrom, this::read);
    }

    private void read() {
        if (isClosed || world.now() < readsFrom) return;
        while (input.hasUnread())
            unparsed.append(input.read());
        while (!isClosed) {
            var reply = WireReply.parse(unparsed, 0);
            if (reply == null) break;
            unparsed.delete(0, reply.bytes());
            parsedBytes += reply.bytes();
            receive(reply);
        }
        if (input.arrivedEnd() != End.NONE) close();
    }

    private void receive(WireReply reply) {
        world.note(node, "has replied", reply, reply.bytes());
        if (reply.type() == '>') {
            onMessage.accept(reply);
        } else if (unanswered.isEmpty()) {
            world.violated("a Redis client got a reply to no command: " + reply);
        } else {
            var command = unanswered.removeFirst();
            answeredBytes = command.end;
            command.onReply.accept(reply);
        }
    }

    /// Whether a further command had begun to reach the node when it wrote the latest reply.
    boolean wasFollowed() {
        return peer.arrivedBefore(parsedBytes) > answeredBytes;
    }

    /// Closes the sending side, and still reads the replies.
    public void halfClose() {
        flush();
        output.end(End.FIN);
    }

    public void reset() {
        flush();
        output.end(End.RESET);
        close();
    }

    /// Ends the client without a word to its node.
    public void losePower() {
        flush();
        input.cut();
        output.cut();
        world.after(PROBES_END, output::timeOut);
        close();
    }

    public void close() {
        if (isClosed) return;
        isClosed = true;
        world.note(node, "loses a Redis client", input.arrivedEnd(), unanswered.size());
        flush();
        input.closeSocket(output);
        onClosed.run();
    }

    public boolean isClosed() {
        return isClosed;
    }
}
