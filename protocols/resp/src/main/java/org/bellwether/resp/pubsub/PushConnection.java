package org.bellwether.resp.pubsub;

import java.util.function.Consumer;
import org.bellwether.frontend.security.Login;
import org.bellwether.resp.protocol.RespWriter;

/// A client connection as subscriptions and key tracking see it: it also carries messages that reply to no request.
public interface PushConnection {
    /// The number that `CLIENT ID` returns.
    long id();

    Login login();

    /// Whether both clients have logged in as the same user, or need no login.
    default boolean hasSameUser(PushConnection other) {
        return !login().isStranger() && !other.login().isStranger()
                && login().user().equals(other.login().user());
    }

    boolean isResp3();

    boolean hasSubscriptions();

    /// Whether the client must read its replies before more is written.
    boolean isClogged();

    /// Reserves memory for a message. A subscriber that reads too slowly is disconnected instead, because other clients
    /// wait for the same message.
    ///
    /// @return false if the message must not be sent
    boolean reserveMessage(long bytes);

    /// Sends a message before or after the current reply, even if the client has switched replies off.
    void push(Consumer<RespWriter> message);

    /// Writes a part of the current reply that is sent even if the client has switched replies off.
    void writeAlways(Consumer<RespWriter> part);

    /// Runs the connection at the end of this turn of the event loop.
    void activate();

    /// Ends the subscriptions, and closes the connection after the messages and replies so far.
    ///
    /// @param isLoss see [Channels.Subscriber#onGap]
    void closeAtGap(boolean isLoss);

    /// Closes the connection after an unexpected error.
    void fail(Throwable cause);
}
