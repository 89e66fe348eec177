package org.bellwether.archive.importing;

import java.io.IOException;

/// Brings the keys of one shard into the cluster, and keeps them up to date, on threads of its own.
interface ShardFeed {
    /// Whether the first copy is complete.
    boolean isLoaded();

    /// Returns how far the cluster is behind, in the unit of [#lagUnit].
    long lag();

    String lagUnit();

    /// Waits until the cluster has all that the shard had before this call.
    void awaitCaughtUp() throws IOException;
}
