package org.bellwether.tests.heap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.resp.RespReader;

/// A Redis client that sends a whole pipeline before it reads, waits patiently, and never retries.
final class BurstClient implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Socket socket;
    private final OutputStream out;
    private final RespReader reader;
    private final BurstPhase phase;

    BurstClient(Address node, BurstPhase phase) throws IOException {
        this.phase = phase;
        socket = new Socket(node.host(), node.port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
        out = new BufferedOutputStream(socket.getOutputStream(), 1 << 16);
        reader = new RespReader(new BufferedInputStream(socket.getInputStream()));
    }

    /// Returns the replies, and reports the errors among them. Spaces separate a request's words.
    List<Object> pipeline(List<String> requests) throws IOException {
        for (var request : requests) {
            var words = request.split(" ", -1);
            out.write(("*" + words.length + "\r\n").getBytes(ISO_8859_1));
            for (var word : words)
                out.write(("$" + word.length() + "\r\n" + word + "\r\n").getBytes(ISO_8859_1));
        }
        out.flush();
        var replies = new ArrayList<Object>();
        for (var request : requests) {
            var reply = reader.read();
            if (isError(reply)) phase.report(commandOf(request) + " " + reply);
            replies.add(reply);
        }
        return replies;
    }

    Object call(String request) throws IOException {
        return pipeline(List.of(request)).getFirst();
    }

    void expect(Object expected, String request) throws IOException {
        var reply = call(request);
        if (!isError(reply) && !reply.equals(expected))
            phase.report(commandOf(request) + " has a wrong reply");
    }

    static boolean isError(Object reply) {
        return reply instanceof String text && text.startsWith("-");
    }

    private static String commandOf(String request) {
        return request.split(" ", 2)[0];
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
