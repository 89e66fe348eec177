package org.bellwether.contract;

import java.util.List;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// The state of a node and of its cluster, for routing, timeouts and monitoring.
public interface StoreStatus {
    /// Returns the current state of this node. It is cheap enough to call for every response.
    NodeView node();

    /// Returns the state of all nodes, as this node sees them.
    ClusterView cluster();

    /// Returns the latest events that this node saw, at most [NodeLimits#EVENTS_MAX], the newest last.
    ///
    /// @param after return only events with a larger number
    List<ClusterEvent> events(long after);

    /// Returns the current time by the leader's wall clock, as this node estimates it, in milliseconds since 1970.
    /// [Versioned#expires] refers to it. Applied entries may be slightly behind it.
    long clusterMillis();

    /// Returns the cluster's clock for durations, as this node estimates it. It counts the time that
    /// passes, and follows no wall clock.
    long elapsedMillis();

    /// Returns for how long this node has seen no progress of a quorum; see [PatientCaller].
    long stalledNanos();

    /// Returns figures about the keys; null if this node has no data.
    @Nullable
    KeyStatistics statistics();
}
