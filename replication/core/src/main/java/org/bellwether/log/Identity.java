package org.bellwether.log;

import org.bellwether.api.ClusterId;
import org.bellwether.api.NodeId;

/// The node and the cluster that a directory belongs to. Written once, when the directory is created; the
/// header of every file repeats it.
public record Identity(NodeId node, ClusterId cluster) {}
