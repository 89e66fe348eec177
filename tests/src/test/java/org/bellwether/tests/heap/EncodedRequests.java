package org.bellwether.tests.heap;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Requests that are encoded once, and then sent on many connections. Long arguments share their arrays.
final class EncodedRequests {
    private static final int TIMEOUT_MILLIS = 400_000;
    private static final int COPIED_BYTES_MAX = 4_096;

    final String name;
    final ConfinedNode.Port port;
    private final List<byte[]> parts = new ArrayList<>();
    private final ByteArrayOutputStream open = new ByteArrayOutputStream();
    private long replyBytesMin;

    EncodedRequests(String name, ConfinedNode.Port port) {
        this.name = name;
        this.port = port;
    }

    /// Adds a Redis command.
    EncodedRequests command(Object... words) {
        add("*" + words.length + "\r\n");
        for (var word : words) {
            byte[] bytes = word instanceof byte[] it ? it : word.toString().getBytes(UTF_8);
            add("$" + bytes.length + "\r\n").add(bytes).add("\r\n");
        }
        return this;
    }

    /// Adds a Redis command that ends with many groups of arguments.
    EncodedRequests commandWith(String start, int count, IntFunction<List<?>> group) {
        var words = new ArrayList<Object>(List.of(start.split(" ", -1)));
        for (int i = 0; i < count; i++)
            words.addAll(group.apply(i));
        return command(words.toArray());
    }

    EncodedRequests transaction(int count, IntFunction<List<?>> words) {
        command("MULTI");
        for (int i = 0; i < count; i++)
            command(words.apply(i).toArray());
        return command("EXEC");
    }

    EncodedRequests http(String line, byte[] body) {
        return add(line + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: "
                + body.length + "\r\n\r\n").add(body);
    }

    /// Shorter replies count as a failure.
    EncodedRequests returning(long bytesMin) {
        replyBytesMin = bytesMin;
        return this;
    }

    private EncodedRequests add(String text) {
        return add(text.getBytes(UTF_8));
    }

    private EncodedRequests add(byte[] bytes) {
        if (bytes.length <= COPIED_BYTES_MAX && open.size() < 1 << 18) {
            open.writeBytes(bytes);
        } else {
            parts.addAll(List.of(open.toByteArray(), bytes));
            open.reset();
        }
        return this;
    }

    void writeTo(OutputStream out) throws IOException {
        for (var part : parts)
            out.write(part);
        out.write(open.toByteArray());
    }

    /// Sends the requests on a new connection, and returns the first error; null if there is none.
    @Nullable
    String exchange(ConfinedNode node) {
        var address = node.address(port);
        try (var socket = new Socket(address.host(), address.port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            Thread.startVirtualThread(() -> send(socket));
            var in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
            return port == ConfinedNode.Port.RESP ? readReplies(in) : readResponse(in);
        } catch (IOException closed) {
            return "closed: " + closed;
        }
    }

    private void send(Socket socket) {
        try {
            writeTo(socket.getOutputStream());
            if (port == ConfinedNode.Port.RESP)
                socket.getOutputStream().write("PING\r\n".getBytes(UTF_8));
        } catch (IOException closed) {
            // The reader sees the end of the connection too.
        }
    }

    private @Nullable String readReplies(InputStream in) throws IOException {
        String error = null;
        long bytes = 0;
        for (var line = ""; !line.equals("+PONG"); line = DiscardingClient.readLine(in)) {
            if (error == null && line.startsWith("-")) error = line;
            if (!line.startsWith("$") || line.equals("$-1")) continue;
            long length = Long.parseLong(line.substring(1));
            in.skipNBytes(length + 2);
            bytes += length;
        }
        return error == null && bytes < replyBytesMin ? "a short reply" : error;
    }

    private @Nullable String readResponse(InputStream in) throws IOException {
        var status = DiscardingClient.readLine(in);
        if (!status.startsWith("HTTP/1.1 2")) return status;
        return in.transferTo(OutputStream.nullOutputStream()) < replyBytesMin
                ? "a short response"
                : null;
    }
}
