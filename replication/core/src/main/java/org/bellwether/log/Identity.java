package org.bellwether.log;

import org.bellwether.api.ClusterId;
import org.bellwether.api.NodeId;

/// The node and the cluster that a folder belongs to. Written once, when the folder is created; the
/// header of every file repeats it.
public record Identity(NodeId node, ClusterId cluster) {}
