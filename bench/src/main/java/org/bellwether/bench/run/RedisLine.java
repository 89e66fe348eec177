package org.bellwether.bench.run;

import java.util.List;
import java.io.IOException;
import java.io.EOFException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

/// A connection to a Redis port that sends commands and checks their replies.
final class RedisLine implements AutoCloseable {
    private static final int REPLIES_BYTES_MAX = 64 * 1024;

    private final SocketChannel socket;
    private final ByteBuffer received = ByteBuffer.allocate(REPLIES_BYTES_MAX);
    private int expected;

    RedisLine(int port) throws IOException {
        socket = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    /// Returns the reply to one command, or an empty text if there is none or it is an error.
    static String answers(int port, String... command) {
        try (var line = new RedisLine(port)) {
            return line.call(List.of(command));
        } catch (IOException | IllegalStateException notYet) {
            return "";
        }
    }

    SocketChannel socket() {
        return socket;
    }

    /// Returns the reply as it was sent, without its last line end.
    String call(List<String> command) throws IOException {
        callAll(List.of(command));
        return new String(received.array(), 0, received.position() - 2, ISO_8859_1);
    }

    void callAll(List<List<String>> commands) throws IOException {
        send(commands);
        while (!receive()) {
            // Each read waits for more.
        }
    }

    void send(List<List<String>> commands) throws IOException {
        var text = new StringBuilder();
        for (var command : commands) {
            text.append('*').append(command.size()).append("\r\n");
            for (var word : command)
                text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        received.clear();
        expected = commands.size();
        var bytes = ByteBuffer.wrap(text.toString().getBytes(ISO_8859_1));
        while (bytes.hasRemaining())
            socket.write(bytes);
    }

    /// Reads once, and returns whether all replies have arrived.
    ///
    /// @throws IllegalStateException if one is an error
    boolean receive() throws IOException {
        if (!received.hasRemaining() || socket.read(received) < 0)
            throw new EOFException("the replies are incomplete");
        int at = 0;
        for (int left = expected; left > 0; left--) {
            int end = lineEnd(at);
            if (end < 0) return false;
            int type = received.get(at);
            if (type == '-') throw new IllegalStateException(text(at, end));
            int length = type == '$' || type == '*' ? Integer.parseInt(text(at + 1, end)) : -1;
            if (type == '*') left += Math.max(0, length);
            at = end + 2 + (type == '$' && length >= 0 ? length + 2 : 0);
        }
        return at <= received.position();
    }

    private int lineEnd(int from) {
        for (int at = from; at < received.position() - 1; at++)
            if (received.get(at) == '\r') return at;
        return -1;
    }

    private String text(int from, int end) {
        return new String(received.array(), from, end - from, ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
