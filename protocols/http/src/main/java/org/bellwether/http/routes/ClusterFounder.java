package org.bellwether.http.routes;

import java.util.UUID;
import java.util.function.BiConsumer;
import org.bellwether.api.Outcome;
import org.bellwether.http.exchange.JsonObject;
import org.jspecify.annotations.Nullable;

/// A node that waits for a cluster, and can create one. Called on the event loop.
public interface ClusterFounder {
    /// Returns what other waiting nodes must know about this one.
    JsonObject state();

    /// Agrees that the node with this ID creates the cluster, unless another one came first.
    ///
    /// @return the [#state] after that
    /// @throws java.io.UncheckedIOException if the reservation cannot be saved
    JsonObject reserve(UUID founder);

    /// Whether the node has a certificate authority, so that its cluster will be secure.
    boolean isSecure();

    /// Creates a cluster with this node as its first one.
    ///
    /// @param password of the first administrator; null for the node's own choice
    /// @param isDropIn whether `bell init` has the option `--drop-in`
    /// @param done     called on the event loop, with [Outcome.Applied] if the cluster exists, and
    ///                 with the password if it was generated
    void found(@Nullable String password, boolean isDropIn,
            BiConsumer<Outcome, @Nullable String> done);
}
