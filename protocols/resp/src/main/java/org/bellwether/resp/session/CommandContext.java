package org.bellwether.resp.session;

import java.util.concurrent.ThreadLocalRandom;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.Access;
import org.bellwether.redis.command.PlanContext;

/// The environment of a command that runs both for a connection and inside a script. A script may run on another node than
/// that of its client, where there is no connection.
public interface CommandContext extends PlanContext {
    /// Returns the limit for a published message with its channel.
    int messageBytesMax();

    /// Selects a database: for the connection, or until the script ends.
    void select(int database);

    /// Whether the client has subscribed to a channel or a pattern.
    boolean hasSubscriptions();

    Access access();

    /// See [org.bellwether.resp.pubsub.Audience#isKnownTo].
    boolean hasAudiences();

    /// Publishes a message. A script's messages are published when its writes are committed.
    ///
    /// @param channel an encoded [org.bellwether.resp.pubsub.AddressedName]
    /// @return the number of its receivers
    int publish(Bytes channel, Bytes message);

    @Override
    default long randomSeed() {
        return ThreadLocalRandom.current().nextLong();
    }
}
