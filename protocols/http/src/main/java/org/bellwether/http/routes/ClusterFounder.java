package org.bellwether.http.routes;

import java.util.UUID;
import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.jspecify.annotations.Nullable;

/// A node that waits for a cluster, and can create one. Called on the event loop.
public interface ClusterFounder {
    /// Returns an ID by which the node recognises itself among the nodes that it asks.
    UUID id();

    /// Whether the node is creating a cluster at the moment.
    boolean isFounding();

    /// Whether the node has a certificate authority, so that its cluster will be secure.
    boolean isSecure();

    /// Returns the password that the node was given for the first administrator; null if there is none.
    @Nullable
    String adminPassword();

    /// Creates a cluster with this node as its first one.
    ///
    /// @param password of the first administrator; null for an open cluster
    /// @param done     called on the event loop; [Outcome.Applied] if the cluster exists
    void found(@Nullable String password, Consumer<? super Outcome> done);
}
