package org.bellwether.tests.heap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.testing.Await;

/// Sends a pipeline on a connection of its own, and reads replies of any size without keeping them.
final class DiscardingClient {
    /// A node lets a write run for a minute before it refuses it.
    private static final int TIMEOUT_MILLIS = 60_000 + Await.TIMEOUT_MILLIS;
    private static final int LINE_CHARS_MAX = 300;
    private static final int FIRST_LINES = 100;

    private DiscardingClient() {}

    /// Returns the first lines of the replies and all errors, but no contents of strings. A node may close the connection of a
    /// client that holds too much memory; the lines end there.
    static List<String> exchange(Address node, List<List<String>> requests) {
        try (var socket = new Socket(node.host(), node.port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            Thread.startVirtualThread(() -> send(socket, requests));
            return receive(new BufferedInputStream(socket.getInputStream(), 1 << 16));
        } catch (IOException noReply) {
            throw new UncheckedIOException(noReply);
        }
    }

    /// Returns the first line of the reply.
    static String ask(Address node, String... words) {
        return exchange(node, List.of(List.of(words))).stream().findFirst().orElse("no reply");
    }

    private static void send(Socket socket, List<List<String>> requests) {
        try {
            var out = new BufferedOutputStream(socket.getOutputStream(), 1 << 16);
            for (var request : requests) {
                out.write(("*" + request.size() + "\r\n").getBytes(ISO_8859_1));
                for (var word : request)
                    out.write(("$" + word.length() + "\r\n" + word + "\r\n").getBytes(ISO_8859_1));
            }
            out.write("QUIT\r\n".getBytes(ISO_8859_1));
            out.flush();
        } catch (IOException closed) {
            // The reader sees the end of the connection too.
        }
    }

    private static List<String> receive(InputStream in) throws IOException {
        var lines = new ArrayList<String>();
        try {
            while (true) {
                var line = readLine(in);
                if (lines.size() < FIRST_LINES || line.startsWith("-")) lines.add(line);
                if (line.startsWith("=") || line.startsWith("$") && !line.equals("$-1"))
                    in.skipNBytes(Long.parseLong(line.substring(1)) + 2);
            }
        } catch (EOFException | SocketException closed) {
            return lines;
        }
    }

    static String readLine(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) throw new EOFException();
            if (next != '\r' && line.length() < LINE_CHARS_MAX) line.append((char) next);
        }
        return line.toString();
    }
}
