package org.bellwether.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.http.exchange.BadRequest;
import org.jspecify.annotations.Nullable;

/// Netty's decoder, with the times at which the current request began and its last bytes arrived.
/// With complete heads only, an idle client would look the same as one that sends a head byte by
/// byte.
///
/// This is not an HttpServerCodec, because that closes a connection with more pipelined requests
/// than a fixed limit. [HttpConnection] stops reading instead.
final class RequestDecoder extends HttpRequestDecoder {
    /// Refuses a second Content-Length. In HTTP/1.0 the decoder would silently use the first one.
    private static final HttpHeadersFactory SINGLE_CONTENT_LENGTH = new HttpHeadersFactory() {
        @Override
        public HttpHeaders newHeaders() {
            return new DefaultHttpHeaders() {
                @Override
                public HttpHeaders add(CharSequence name, Object value) {
                    if (HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name)
                            && contains(HttpHeaderNames.CONTENT_LENGTH))
                        throw BadRequest.of("Content-Length is given twice");
                    return super.add(name, value);
                }
            };
        }

        @Override
        public HttpHeaders newEmptyHeaders() {
            return newHeaders();
        }
    };

    private boolean isReceiving;
    /// The request whose headers are being decoded.
    private @Nullable HttpMessage incomplete;
    /// Nothing is decoded after a folded header.
    private boolean isFolded;
    private long requestStartNanos;
    private long lastBytesNanos;

    RequestDecoder(Limits limits) {
        super(new HttpDecoderConfig().setMaxInitialLineLength(lineBytesMax(limits))
                .setMaxHeaderSize(limits.httpHeaderBytesMax())
                // These are Netty's defaults, but system properties could change them. A line ends
                // with CR LF, and a body has one length (RFC 9112 §6.3).
                .setStrictLineParsing(true).setUseRfc9112TransferEncoding(true)
                .setAllowDuplicateContentLengths(false).setHeadersFactory(SINGLE_CONTENT_LENGTH));
        lastBytesNanos = System.nanoTime();
    }

    /// Fits the longest key with every byte percent-encoded, and parameters.
    static int lineBytesMax(Limits limits) {
        return 3 * limits.keyBytesMax() + 1024;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        lastBytesNanos = System.nanoTime();
        if (!isReceiving) requestStartNanos = lastBytesNanos;
        super.channelRead(ctx, message);
        // Bytes that are not decoded yet belong to an incomplete first line.
        isReceiving |= actualReadableBytes() > 0;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        if (incomplete != null || isFolded) dropIfFolded(in);
        if (!isReceiving) skipEmptyLines(in);
        int before = in.readableBytes();
        super.decode(ctx, in, out);
        if (isFolded && incomplete != null) {
            incomplete.setDecoderResult(DecoderResult.failure(BadRequest
                    .of("a header line begins with a space or a tab; send each header on one line")));
            out.add(incomplete);
        }
        if (!out.isEmpty()) incomplete = null;
        if (!out.isEmpty() && out.getLast() instanceof LastHttpContent) {
            isReceiving = false;
        } else if (!isReceiving && in.readableBytes() < before) {
            isReceiving = true;
            requestStartNanos = lastBytesNanos;
        }
    }

    /// Refuses what the decoder accepts or corrects: a version in lower case, and control
    /// characters in the target. Another parser may see the end of the target there.
    @Override
    protected HttpMessage createMessage(String[] methodTargetVersion) throws Exception {
        var target = methodTargetVersion[1];
        for (int i = 0; i < target.length(); i++) {
            char c = target.charAt(i);
            if (c <= ' ' || c == 0x7f)
                throw BadRequest.of("its target has the control character 0x%02x at position %d"
                        .formatted((int) c, i));
        }
        var version = methodTargetVersion[2];
        if (!version.startsWith("HTTP/"))
            throw BadRequest.of("its first line ends with a version like HTTP/1.1, not with '"
                    + Bytes.utf8(version) + "'");
        var request = super.createMessage(methodTargetVersion);
        incomplete = request;
        dropIfFolded(internalBuffer());
        return request;
    }

    private void dropIfFolded(ByteBuf in) {
        isFolded = isFolded || hasFoldedLine(in);
        if (isFolded) in.skipBytes(in.readableBytes());
    }

    /// Whether a header line that has arrived begins with whitespace. The decoder would append it to
    /// the header before it (RFC 9112 §5.2), and copy that header each time. A proxy may take it for
    /// a header of its own.
    ///
    /// @param in is at the start of a header line
    private static boolean hasFoldedLine(ByteBuf in) {
        int end = in.writerIndex();
        for (int at = in.readerIndex(); at < end;) {
            byte first = in.getByte(at);
            if (first == ' ' || first == '\t') return true;
            if (first == '\r' || first == '\n') return false;
            int lineFeed = in.indexOf(at, end, (byte) '\n');
            at = lineFeed < 0 ? end : lineFeed + 1;
        }
        return false;
    }

    /// Some clients send an empty line after a body (RFC 9112 §2.2). It does not begin a request.
    private static void skipEmptyLines(ByteBuf in) {
        while (in.isReadable()) {
            byte next = in.getByte(in.readerIndex());
            if (next != '\r' && next != '\n') return;
            in.skipBytes(1);
        }
    }

    /// Whether a request has arrived partly.
    boolean isReceivingRequest() {
        return isReceiving;
    }

    /// Memory of the bytes that are not decoded yet.
    int heldBytes() {
        return actualReadableBytes();
    }

    long requestStartNanos() {
        return requestStartNanos;
    }

    long lastBytesNanos() {
        return lastBytesNanos;
    }

    /// Restarts the timeouts. The time in which this server did not read does not count against the
    /// client.
    void restartTimers() {
        lastBytesNanos = System.nanoTime();
        requestStartNanos = lastBytesNanos;
    }
}
