package org.bellwether.raft;

import org.bellwether.api.NodeId;

/// A message and its recipient.
public record Envelope(NodeId to, Message message) {}
