package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A blocking connection to a Redis port. One thread may send while another one receives.
final class RedisLine implements AutoCloseable {
    private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

    private final Socket socket;
    private final InputStream in;

    /// @param login null for a server without TLS
    RedisLine(int port, @Nullable TlsLogin login) throws IOException {
        var host = InetAddress.getLoopbackAddress();
        socket = login == null
                ? new Socket(host, port)
                : login.tls().getSocketFactory().createSocket(host, port);
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) SILENCE_MAX.toMillis());
            in = new BufferedInputStream(socket.getInputStream());
            if (login != null) call(login.command());
        } catch (IOException | IllegalStateException failed) {
            socket.close();
            throw failed;
        }
    }

    /// Returns the reply to one command, or an empty text if there is none or it is an error.
    static String answers(int port, @Nullable TlsLogin login, String... command) {
        try (var line = new RedisLine(port, login)) {
            return line.call(List.of(command));
        } catch (IOException | IllegalStateException notYet) {
            return "";
        }
    }

    /// The same for a server without TLS.
    static String answers(int port, String... command) {
        return answers(port, null, command);
    }

    static byte[] encode(List<List<String>> commands) {
        var text = new StringBuilder(256 * commands.size());
        for (var command : commands) {
            text.append('*').append(command.size()).append("\r\n");
            for (var word : command)
                text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        return text.toString().getBytes(ISO_8859_1);
    }

    String call(List<String> command) throws IOException {
        send(List.of(command));
        return receive();
    }

    /// Sends the commands as a pipeline, and returns their replies.
    List<String> callAll(List<List<String>> commands) throws IOException {
        send(commands);
        var replies = new ArrayList<String>();
        while (replies.size() < commands.size())
            replies.add(receive());
        return replies;
    }

    void send(List<List<String>> commands) throws IOException {
        socket.getOutputStream().write(encode(commands));
    }

    /// Returns the next reply as it was sent, without its last line end.
    ///
    /// @throws IllegalStateException if it is an error
    String receive() throws IOException {
        var head = readLine();
        char type = head.charAt(0);
        if (type == '-') throw new IllegalStateException(head);
        int length = type == '$' || type == '*' ? Integer.parseInt(head.substring(1)) : -1;
        if (type == '$' && length >= 0)
            return head + "\r\n" + new String(in.readNBytes(length), ISO_8859_1) + readLine();
        var reply = new StringBuilder(head);
        for (int i = 0; i < length; i++)
            reply.append("\r\n").append(receive());
        return reply.toString();
    }

    private String readLine() throws IOException {
        var text = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) throw new EOFException("the server has closed the connection");
            if (next != '\r') text.append((char) next);
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
