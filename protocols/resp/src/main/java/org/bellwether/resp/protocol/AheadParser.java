package org.bellwether.resp.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/// Parses a client's small requests on the loop of its socket, and passes them on as [ReceivedBytes].
///
/// The connection's own parser still decides: it takes such a request only where it would begin one
/// itself. So limits, logins and protocol errors have one place, and this parser may skip what is
/// large, and give up at an error.
public final class AheadParser extends ChannelInboundHandlerAdapter {
    private static final int REQUEST_BYTES_MAX = 16 * 1024;
    /// For one read. Parsed arguments take several times the memory of their bytes.
    private static final int ARGUMENTS_MAX = 2_048;

    private final RequestParser parser;

    /// @param limits of a client that has logged in
    public AheadParser(RequestLimits limits) {
        this.parser = new RequestParser(
                new RequestLimits(Math.min(ARGUMENTS_MAX, limits.argumentsMax()),
                        Math.min(REQUEST_BYTES_MAX, limits.argumentBytesMax()),
                        Math.min(REQUEST_BYTES_MAX, limits.requestBytesMax()),
                        Math.min(REQUEST_BYTES_MAX, limits.inlineBytesMax()), false));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ctx.fireChannelRead(parse((ByteBuf) message));
    }

    ReceivedBytes parse(ByteBuf bytes) {
        var in = ByteBuffer.wrap(ByteBufUtil.getBytes(bytes));
        var requests = new ArrayList<ReceivedBytes.Whole>();
        int arguments = 0;
        while (in.hasRemaining()) {
            boolean isAtStart = !parser.isUnderway();
            int start = bytes.readerIndex() + in.position();
            if (parser.next(in) instanceof ParseResult.Request(var request) && isAtStart
                    && arguments < ARGUMENTS_MAX) {
                arguments += request.count();
                requests.add(new ReceivedBytes.Whole(start, bytes.readerIndex() + in.position(),
                        request));
            }
        }
        return new ReceivedBytes(bytes, requests);
    }
}
