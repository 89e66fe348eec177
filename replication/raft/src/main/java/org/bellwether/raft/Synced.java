package org.bellwether.raft;

/// The state that now survives a power failure: the log up to `last`, and `ballot`.
public record Synced(Position last, Ballot ballot) {}
