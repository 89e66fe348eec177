package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;

/// A connection of any client protocol, as its [ClientPort] sees it.
public interface ClientConnection extends ClientMemory.Client {
    Channel channel();

    /// Whether the client has shown a password that is still right.
    boolean hasLoggedIn();

    /// Returns the user of the latest login; empty if there is none.
    String user();

    /// Whether a node that is draining would destroy a reply if it stopped now. Subscriptions,
    /// watches and other requests without an end do not count.
    default boolean owesReplies() {
        return false;
    }

    /// Ends the connection, and drops what its socket holds.
    default void reset() {
        ClientSocket.of(channel()).reset();
    }

    default boolean isEncrypted() {
        return channel().pipeline().get(SslHandler.class) != null;
    }
}
