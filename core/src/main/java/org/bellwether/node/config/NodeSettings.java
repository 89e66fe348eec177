package org.bellwether.node.config;

import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.log.Identity;

/// The identity and the configuration of a node. They stay the same while it runs.
///
/// @param joinRecord identity of this node until its log lists it
public record NodeSettings(Identity identity, JoinRecord joinRecord, ClusterConfig cluster,
        MaintenanceConfig maintenance, Limits limits) {
    public NodeId self() {
        return identity.node();
    }
}
