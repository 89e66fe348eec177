package org.bellwether.frontend.loop;

import static org.bellwether.disk.SystemError.NO_BUFFER_SPACE;
import static org.bellwether.disk.SystemError.NO_MEMORY;
import static org.bellwether.disk.SystemError.TOO_MANY_FILES;
import static org.bellwether.disk.SystemError.TOO_MANY_FILES_IN_SYSTEM;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.unix.Errors.NativeIoException;
import java.util.concurrent.TimeUnit;
import org.bellwether.disk.SystemError;
import org.bellwether.frontend.connections.RateLimitedLogger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles errors that occur while a connection is accepted.
///
/// By default Netty stops accepting for a second after any such error. A client that causes errors
/// could thus keep all others out (CVE-2025-48367). So this pauses only if the process is out of
/// file descriptors or memory. Without a pause it would retry in a busy loop then.
final class AcceptErrors extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(AcceptErrors.class);
    private static final long PAUSE_MILLIS = 1_000;
    private static final SystemError[] OUT_OF_RESOURCES = {TOO_MANY_FILES, TOO_MANY_FILES_IN_SYSTEM,
            NO_MEMORY, NO_BUFFER_SPACE};

    static {
        SystemError.load();
    }

    private final RateLimitedLogger warnings = new RateLimitedLogger(log);

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        var why = String.valueOf(cause.getMessage());
        if (!isOutOfResources(cause)) {
            log.debug("a connection closed before it was accepted: {}", cause.toString());
            return;
        }
        warnings.warn("cannot accept connections at {}, retrying every second: {}",
                ctx.channel().localAddress(), why);
        if (ctx.channel().config().isAutoRead()) pause(ctx.channel());
    }

    private static boolean isOutOfResources(Throwable cause) {
        return switch (cause) {
            case OutOfMemoryError _ -> true;
            case NativeIoException known ->
                SystemError.isAnyOf(-known.expectedErr(), OUT_OF_RESOURCES);
            default -> SystemError.isAnyIn(cause.getMessage(), OUT_OF_RESOURCES);
        };
    }

    private static void pause(Channel listening) {
        listening.config().setAutoRead(false);
        var _ = listening.eventLoop().schedule(() -> listening.config().setAutoRead(true),
                PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

}
