package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.bellwether.api.Address;

/// One gRPC call on a connection of its own. The test decides which bytes each frame has. It sends
/// less than 64 KiB, and its window for responses opens only as the test reads them.
final class GrpcStream implements AutoCloseable {
    private static final int ID = 1;
    private static final int PREFIX_BYTES = 5;

    private final Socket socket;
    private final DataInputStream in;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    private final ByteBuffer received = ByteBuffer.allocate(1 << 16).flip();
    private String status = "";

    /// @param method such as `KV/Put`
    GrpcStream(Address address, String method) throws Exception {
        socket = new Socket(address.host(), address.port());
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        socket.getOutputStream().write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
        writeFrame(Http2FrameTypes.SETTINGS, 0, new byte[0]);
        var headers = Unpooled.buffer();
        new DefaultHttp2HeadersEncoder().encodeHeaders(ID,
                new DefaultHttp2Headers().method("POST").scheme("http")
                        .path("/etcdserverpb." + method).set("content-type", "application/grpc"),
                headers);
        writeFrame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, ByteBufUtil.getBytes(headers));
    }

    /// Returns the messages, each after its prefix.
    static byte[] encode(Message... messages) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        for (var message : messages) {
            out.writeByte(0);
            out.writeInt(message.getSerializedSize());
            message.writeTo(out);
        }
        return bytes.toByteArray();
    }

    void send(byte[] frame) throws IOException {
        writeFrame(Http2FrameTypes.DATA, 0, frame);
    }

    void sendLast(byte[] frame) throws IOException {
        writeFrame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, frame);
    }

    private void writeFrame(int type, int flags, byte[] payload) throws IOException {
        writeFrame(type, flags, type == Http2FrameTypes.SETTINGS ? 0 : ID, payload);
    }

    private void writeFrame(int type, int flags, int stream, byte[] payload) throws IOException {
        var frame = ByteBuffer.allocate(Http2CodecUtil.FRAME_HEADER_LENGTH + payload.length)
                .putInt((payload.length << Byte.SIZE) | type).put((byte) flags)
                .putInt(stream).put(payload);
        socket.getOutputStream().write(frame.array());
    }

    /// Waits for the next message.
    byte[] next() throws Exception {
        int length = ByteBuffer.wrap(take(PREFIX_BYTES)).getInt(1);
        var increment = ByteBuffer.allocate(Integer.BYTES).putInt(PREFIX_BYTES + length).array();
        writeFrame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, increment);
        writeFrame(Http2FrameTypes.WINDOW_UPDATE, 0, ID, increment);
        return take(length);
    }

    private byte[] take(int count) throws Exception {
        var bytes = new byte[count];
        for (int i = 0; i < count; i++) {
            while (!received.hasRemaining()) {
                assertEquals("", status, "the call has ended before a whole message");
                readFrame();
            }
            bytes[i] = received.get();
        }
        return bytes;
    }

    /// Waits for the end of the call, and returns the number and the message of its status.
    String status() throws Exception {
        while (status.isEmpty())
            readFrame();
        assertEquals(0, received.remaining(), "bytes of unexpected messages");
        return status;
    }

    private void readFrame() throws Exception {
        int lengthAndType = in.readInt();
        in.skipNBytes(Http2CodecUtil.FRAME_HEADER_LENGTH - Integer.BYTES);
        var payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
        if ((byte) lengthAndType == Http2FrameTypes.DATA) received.compact().put(payload).flip();
        if ((byte) lengthAndType != Http2FrameTypes.HEADERS) return;
        var headers = decoder.decodeHeaders(ID, Unpooled.wrappedBuffer(payload));
        status = (headers.get("grpc-status", "") + " " + headers.get("grpc-message", "")).strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
