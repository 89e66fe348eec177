package org.bellwether.frontend.connections;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.time.Duration;

/// Notices that a client sends requests without reading the replies.
///
/// Many clients send their whole pipeline before they read the first reply. If the server stopped reading when the replies
/// fill the socket, both sides would wait forever. So a connection reads on after the client has taken no byte for a short
/// time; a client that reads slowly is slowed down instead. If there is little memory, such clients
/// [take turns][ClientMemory#mayReadOn].
public final class UnreadReplies {
    private static final Duration GRACE_PERIOD = Duration.ofMillis(100);

    private final ClientMemory memory;
    private final ClientMemory.Client client;
    private final Runnable onIgnored;
    private boolean isWatching;
    private boolean ignored;
    private long lastState;

    /// @param onIgnored runs when the connection may be able to [read on][#letReadOn]
    public UnreadReplies(ClientMemory memory, ClientMemory.Client client, Runnable onIgnored) {
        this.memory = memory;
        this.client = client;
        this.onIgnored = onIgnored;
    }

    /// Whether the connection must read on, because the client takes no replies, although its socket is full of them.
    public boolean letReadOn() {
        return ignored && memory.mayReadOn(client);
    }

    /// Called when the channel becomes writable, or stops being writable.
    public void onWritabilityChanged(Channel channel) {
        if (channel.isWritable()) {
            end();
        } else if (!isWatching) {
            isWatching = true;
            watch(channel);
        }
    }

    private void watch(Channel channel) {
        lastState = sendState(channel);
        ClientSocket.of(channel).schedule(GRACE_PERIOD, () -> check(channel));
    }

    private void check(Channel channel) {
        if (!channel.isActive() || channel.isWritable()) {
            isWatching = false;
            end();
            return;
        }
        if (sendState(channel) == lastState) {
            ignored = true;
            onIgnored.run();
        }
        watch(channel);
    }

    private void end() {
        if (ignored) memory.endReadOn(client);
        ignored = false;
    }

    /// Changes with every byte that the client takes. If the socket is on another loop, the number may be outdated; then
    /// the connection reads on a little early or late.
    private static long sendState(Channel channel) {
        var unsent = channel.unsafe().outboundBuffer();
        if (unsent == null) return 0;
        // The sum has the size of the current buffer until all of it is sent.
        int left = unsent.current() instanceof ByteBuf current ? current.readableBytes() : 0;
        return unsent.totalPendingWriteBytes() + left;
    }
}
