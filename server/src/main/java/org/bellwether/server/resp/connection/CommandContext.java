package org.bellwether.server.resp.connection;

import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.server.resp.protocol.CommandError;

/// The environment of a command that runs both for a connection and inside a script. A script may run on another node than
/// that of its client, where there is no connection.
public interface CommandContext {
    Limits limits();

    /// Returns the number of the selected database.
    int database();

    /// Selects a database: for the connection, or until the script ends.
    void select(int database);

    /// See [org.bellwether.api.KeyValueStore#clusterMillis].
    long clusterMillis();

    /// Whether the reply is written in version 3 of the protocol.
    boolean isResp3();

    /// Whether the client uses the port for Redis Cluster clients.
    boolean isOnClusterPort();

    /// Whether the client's port allows `FLUSHALL` and `FLUSHDB`.
    boolean allowsFlush();

    /// Whether the client has subscribed to a channel or a pattern.
    boolean hasSubscriptions();

    /// Publishes a message. A script's messages are published when its writes are committed.
    ///
    /// @return the number of subscribers on this node
    int publish(Bytes channel, Bytes message);

    /// Because a single mistaken command would delete every key of the cluster, on all nodes.
    ///
    /// @throws CommandError unless the operator allows it
    default void requireFlushAllowed() {
        if (!allowsFlush()) {
            throw CommandError
                    .unsupported("NOPERM FLUSHALL and FLUSHDB remove every key of the cluster;"
                            + " nodes started with --resp-flush allow it");
        }
    }
}
