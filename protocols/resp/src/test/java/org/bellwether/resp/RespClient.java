package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Address;

/// A client that sends exactly the given bytes and reads replies one by one.
public final class RespClient implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;
    private final RespReader reader;

    public RespClient(Address address) throws IOException {
        this(new Socket(InetAddress.getByName(address.host()), address.port()));
    }

    RespClient(Socket connected) throws IOException {
        socket = connected;
        socket.setSoTimeout((int) RealNode.HANG.toMillis());
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
        reader = new RespReader(in);
    }

    RespClient raw(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return this;
    }

    /// Sends a request without waiting for its reply.
    public RespClient send(String... words) throws IOException {
        return raw(request(words));
    }

    /// Sends a request; the line is split at spaces.
    public RespClient line(String line) throws IOException {
        return send(line.split(" ", -1));
    }

    /// Sends requests in one write. Semicolons separate the requests, and spaces their words.
    RespClient lines(String pipeline) throws IOException {
        var bytes = new StringBuilder();
        for (var line : split(pipeline))
            bytes.append(request(line.split(" ", -1)));
        return raw(bytes.toString());
    }

    /// Sends [#lines], and returns a reply for each.
    List<Object> sayAll(String pipeline) throws IOException {
        return lines(pipeline).read(split(pipeline).size());
    }

    static List<String> split(String pipeline) {
        return List.of(pipeline.split("; ?", 0));
    }

    static String request(String... words) {
        var request = new StringBuilder("*" + words.length + "\r\n");
        for (var word : words) {
            request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        return request.toString();
    }

    public Object say(String line) throws IOException {
        return line(line).read();
    }

    /// Sends a request whose words may contain spaces, and returns its reply.
    public Object call(String... words) throws IOException {
        return send(words).read();
    }

    /// Runs a script without keys and arguments.
    Object eval(String script) throws IOException {
        return call("EVAL", script, "0");
    }

    public Object read() throws IOException {
        return reader.read();
    }

    /// Reads the next line, whatever it belongs to.
    String readLine() throws IOException {
        return reader.line();
    }

    List<Object> read(int count) throws IOException {
        var replies = new ArrayList<Object>();
        while (replies.size() < count)
            replies.add(read());
        return replies;
    }

    /// Whether a reply has begun to arrive.
    boolean hasReply() throws IOException {
        return in.available() > 0;
    }

    int port() {
        return socket.getLocalPort();
    }

    RespClient endOutput() throws IOException {
        socket.shutdownOutput();
        return this;
    }

    /// Asserts that the server has closed the connection.
    void assertEnded() throws IOException {
        assertEquals(-1, in.read());
    }

    /// Resets the connection, as the operating system does for a killed process.
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
