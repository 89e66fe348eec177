package org.bellwether.bench.run;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Times pipelines on a Redis port. It skips the replies, because decoding them as [RedisLine] does
/// would take longer than Redis needs to send them.
final class TimedConnection implements AutoCloseable {
    private static final int SILENCE_MILLIS_MAX = 60_000;

    private final Socket socket;
    private final byte[] buffer = new byte[128 * 1024];
    private int position;
    private int limit;
    private @Nullable String error;

    /// Commands that are encoded before the time counts.
    static final class Batch {
        private final byte[] bytes;
        private final int commands;

        private Batch(byte[] bytes, int commands) {
            this.bytes = bytes;
            this.commands = commands;
        }

        static Batch of(List<List<String>> commands) {
            return new Batch(RedisLine.encode(commands), commands.size());
        }
    }

    TimedConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(SILENCE_MILLIS_MAX);
    }

    /// Returns the milliseconds until the last reply has arrived.
    ///
    /// @throws IllegalStateException if a reply contains an error; the connection stays usable
    double run(Batch batch) throws IOException {
        error = null;
        long began = System.nanoTime();
        socket.getOutputStream().write(batch.bytes);
        for (int missing = batch.commands; missing > 0; missing--) {
            switch (next()) {
                case '*' -> missing += Math.max(0, readLength());
                case '$' -> skipString(readLength());
                case '-' -> error = readLine();
                default -> skipLine();
            }
        }
        if (error != null) throw new IllegalStateException(error);
        return (System.nanoTime() - began) / 1e6;
    }

    /// Returns a negative number for nil.
    private int readLength() throws IOException {
        int length = 0;
        for (int digit = next(); digit != '\r'; digit = next())
            length = digit == '-' ? -1 : 10 * length + digit - '0';
        skipLine();
        return length;
    }

    private void skipString(int length) throws IOException {
        if (length < 0) return;
        position += length;
        skipLine();
    }

    private void skipLine() throws IOException {
        int last = next();
        while (last != '\n')
            last = next();
    }

    private String readLine() throws IOException {
        var text = new StringBuilder();
        for (int each = next(); each != '\n'; each = next())
            text.append((char) each);
        return text.toString().strip();
    }

    private int next() throws IOException {
        while (position >= limit) {
            position -= limit;
            limit = socket.getInputStream().read(buffer);
            if (limit < 0) throw new EOFException("the server has closed the connection");
        }
        return buffer[position++];
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
