package org.bellwether.node;

import org.bellwether.api.NodeId;
import org.bellwether.log.Recovered;
import org.bellwether.raft.Raft;
import org.bellwether.raft.RaftConfig;
import org.bellwether.raft.RandomSource;

/// Creates a [Raft] from the recovered log.
@FunctionalInterface
public interface RaftFactory {
    RaftFactory STANDARD = (self, config, dice, recovered) -> new Raft(self, config, dice,
            recovered.ballot(), recovered.base(), recovered.termStarts(), recovered.last(),
            recovered.commitIndex(), recovered.tail(), recovered.memberships());

    Raft create(NodeId self, RaftConfig config, RandomSource dice, Recovered recovered);
}
