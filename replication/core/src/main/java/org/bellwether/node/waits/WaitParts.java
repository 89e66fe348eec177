package org.bellwether.node.waits;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.machine.Machine;
import org.bellwether.machine.scope.Poll;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.loop.InvariantChecks;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.requests.SentRequests;

/// The dependencies of [Waits].
///
/// @param isWakingUp whether this node has just stood still, and may not have found the leader yet
/// @param onWait     told on the leader of each key for which a call begins to wait
public record WaitParts(NodeId self, WaitHost host, Loop loop, Machine machine,
        ClusterConfig config, Limits limits, SentRequests sent, BooleanSupplier isWakingUp,
        Consumer<Poll> onWait, InvariantChecks checks) {
    /// Returns for how many ticks a node and the leader wait for each other's next message. A pause of the own process counts as
    /// one tick.
    int timeoutTicks() {
        return config.ticks(config.electionTimeout());
    }

    int offerTicks() {
        return config.ticks(config.offerTimeout());
    }

    int heartbeatTicks() {
        return config.ticks(config.heartbeat());
    }
}
