package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.Message;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;

/// Sends calls of one gRPC method, one at a time on each of 50 connections. It speaks only so much
/// HTTP/2 as that needs, because a library would take more processor time than the servers.
final class GrpcLoad {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);
    private static final int HEAD_BYTES = 9;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    /// Ends a stream, or acknowledges settings or a ping.
    private static final int END = 1;
    private static final int END_HEADERS = 4;
    private static final short INITIAL_WINDOW = 4;
    private static final int WINDOW_BYTES = 1 << 30;

    private final byte[] headers;
    private final LongFunction<Message> requests;
    private final ByteBuffer out = ByteBuffer.allocateDirect(8 * 1024);
    private long[] nanos = new long[1024];
    private int sent;
    private int answered;

    private static final class Link {
        final SocketChannel channel;
        final ByteBuffer in = ByteBuffer.allocateDirect(64 * 1024);
        int stream = -1;
        long sentNanos;
        /// An error has no message.
        boolean hasMessage;

        Link(SocketChannel channel) {
            this.channel = channel;
        }
    }

    /// @param requests makes the request with a number
    GrpcLoad(String path, LongFunction<Message> requests) {
        this.requests = requests;
        var block = new ByteArrayOutputStream();
        var fields = List.of(":method", "POST", ":scheme", "http", ":path", path, ":authority",
                "bench",
                "content-type", "application/grpc", "te", "trailers");
        for (int i = 0; i < fields.size(); i++) {
            // Literals that are not indexed (RFC 7541 §6.2.2).
            if (i % 2 == 0) block.write(0);
            block.write(fields.get(i).length());
            block.writeBytes(fields.get(i).getBytes(US_ASCII));
        }
        this.headers = block.toByteArray();
    }

    Load.Speed run(int port, int count) throws IOException {
        try (var selector = Selector.open()) {
            try {
                long began = System.nanoTime();
                for (int i = 0; i < Math.min(count, RedisLoads.CONNECTIONS); i++)
                    connect(port, selector);
                while (answered < count) {
                    if (selector.select(30_000) == 0) throw new IOException("no answer");
                    for (var key : selector.selectedKeys())
                        read((Link) key.attachment(), count);
                    selector.selectedKeys().clear();
                }
                double seconds = (System.nanoTime() - began) / 1e9;
                Arrays.sort(nanos, 0, count);
                return new Load.Speed(count, count / seconds, nanos[(int) (count * 0.99)] / 1e6);
            } finally {
                for (var key : selector.keys())
                    key.channel().close();
            }
        }
    }

    private void connect(int port, Selector selector) throws IOException {
        var link = new Link(
                SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        link.channel.socket().setTcpNoDelay(true);
        link.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, link);
        greet();
        call(link);
        flush(link);
    }

    private void greet() {
        out.put(PREFACE);
        frame(Short.BYTES + Integer.BYTES, SETTINGS, 0, 0).putShort(INITIAL_WINDOW)
                .putInt(WINDOW_BYTES);
        frame(Integer.BYTES, WINDOW_UPDATE, 0, 0).putInt(WINDOW_BYTES);
    }

    private ByteBuffer frame(int bytes, int type, int flags, int stream) {
        return out.putInt(bytes << 8 | type).put((byte) flags).putInt(stream);
    }

    private void call(Link link) {
        var message = requests.apply(sent++);
        link.stream += 2;
        link.hasMessage = false;
        link.sentNanos = System.nanoTime();
        request(message, link.stream);
    }

    private void request(Message message, int stream) {
        var bytes = message.toByteArray();
        frame(headers.length, HEADERS, END_HEADERS, stream).put(headers);
        frame(5 + bytes.length, DATA, END, stream).put((byte) 0).putInt(bytes.length).put(bytes);
    }

    private void flush(Link link) throws IOException {
        for (out.flip(); out.hasRemaining();)
            link.channel.write(out);
        out.clear();
    }

    private void read(Link link, int count) throws IOException {
        var in = link.in;
        if (link.channel.read(in) < 0) throw new EOFException("the server has closed");
        for (in.flip(); in.remaining() >= HEAD_BYTES;) {
            int start = in.position();
            int bytes = in.getInt(start) >>> 8;
            if (in.remaining() < HEAD_BYTES + bytes) break;
            boolean hasEndFlag = (in.get(start + 4) & END) != 0;
            switch (in.get(start + 3)) {
                case DATA -> link.hasMessage = true;
                case HEADERS -> {
                    if (hasEndFlag) onAnswer(link, count);
                }
                case SETTINGS -> {
                    if (!hasEndFlag) frame(0, SETTINGS, END, 0);
                }
                case PING ->
                    frame(Long.BYTES, PING, END, 0).putLong(in.getLong(start + HEAD_BYTES));
                case RESET, GOAWAY -> throw new IOException("the server has ended a call");
                default -> {
                }
            }
            in.position(start + HEAD_BYTES + bytes);
        }
        in.compact();
        flush(link);
    }

    private void onAnswer(Link link, int count) throws IOException {
        if (!link.hasMessage) throw new IOException("a call has failed");
        if (answered == nanos.length) nanos = Arrays.copyOf(nanos, 2 * answered);
        nanos[answered++] = System.nanoTime() - link.sentNanos;
        if (sent < count) call(link);
    }
}
