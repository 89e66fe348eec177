package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientSocketTest {
    /// The socket's loop sends the reply and reads the next request before the write call returns.
    @Test
    void resultOfAWritePrecedesTheNextRequest() {
        var events = new ArrayList<String>();
        var channel = new EmbeddedChannel();
        var socket = ClientSocket.relayed(channel, channel.eventLoop(), Runnable::run);
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {
                ctx.flush();
                socket.onNodeLoop(() -> events.add("next request"));
            }
        });
        var _ = socket.send(channel, Unpooled.wrappedBuffer(new byte[1]), _ -> events.add("sent"));
        assertEquals(List.of("sent", "next request"), events);
        channel.finishAndReleaseAll();
    }
}
