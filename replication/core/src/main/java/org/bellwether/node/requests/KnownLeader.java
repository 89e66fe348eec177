package org.bellwether.node.requests;

import org.bellwether.api.NodeId;

/// A leader in one of its terms.
public record KnownLeader(NodeId node, long term) {}
