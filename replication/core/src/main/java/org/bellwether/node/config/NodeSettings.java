package org.bellwether.node.config;

import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.log.Identity;
import org.bellwether.memory.MemoryBudget;

/// The identity and the configuration of a node. They stay the same while it runs.
///
/// @param joinRecord identity of this node until its log lists it
/// @param heapBytes  limits the size of a write; see [Limits#forHeapOf]
public record NodeSettings(Identity identity, JoinRecord joinRecord, ClusterConfig cluster,
        MaintenanceConfig maintenance, Limits limits, long heapBytes) {
    /// Creates the settings of a node that may use the whole heap of this process.
    public NodeSettings(Identity identity, JoinRecord joinRecord, ClusterConfig cluster,
            MaintenanceConfig maintenance, Limits limits) {
        this(identity, joinRecord, cluster, maintenance, limits,
                MemoryBudget.ofProcess().heapBytes());
    }
    public NodeId self() {
        return identity.node();
    }
}
