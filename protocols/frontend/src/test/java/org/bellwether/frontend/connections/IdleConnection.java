package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// A connection that reads no requests, and holds nothing on the heap.
class IdleConnection extends ChannelInboundHandlerAdapter implements ClientConnection {
    private final Channel channel;

    IdleConnection(Channel channel) {
        this.channel = channel;
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public String user() {
        return "";
    }

    @Override
    public boolean hasLoggedIn() {
        return true;
    }

    @Override
    public long recount() {
        return 0;
    }

    @Override
    public void evict(long held) {
        throw new AssertionError("it holds nothing");
    }
}
