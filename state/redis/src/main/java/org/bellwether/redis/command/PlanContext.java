package org.bellwether.redis.command;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.redis.toolkit.CommandError;

/// The state of the client that a command is planned for, on a connection or inside a script.
public interface PlanContext {
    /// Returns the number of the selected database.
    int database();

    /// See [org.bellwether.api.KeyValueStore#clusterMillis].
    long clusterMillis();

    /// Returns the seed for a read that chooses elements at random.
    long randomSeed();

    /// Whether the reply is written in version 3 of the protocol.
    boolean isResp3();

    /// Whether the client uses the port for Redis Cluster clients.
    boolean isOnClusterPort();

    /// Whether the client's port allows `FLUSHALL` and `FLUSHDB`.
    boolean allowsFlush();

    /// Counts a use of these keys of the selected database, for eviction.
    default void touch(List<Bytes> keys) {}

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
