package org.bellwether.simulation;

import org.bellwether.api.NodeId;
import org.bellwether.log.Recovered;
import org.bellwether.raft.Raft;
import org.bellwether.raft.RaftConfig;
import org.bellwether.raft.RandomSource;

/// Variants of Raft that tell their node that more is on disk than there is.
abstract class MisreportingRaft extends Raft {
    private MisreportingRaft(NodeId self, RaftConfig config, RandomSource random, Recovered log) {
        super(self, config, random, log.ballot(), log.base(), log.termStarts(), log.last(),
                log.commitIndex(), log.tail(), log.memberships());
    }

    static Raft takesAppliedForSynced(NodeId self, RaftConfig config, RandomSource random,
            Recovered log) {
        return new MisreportingRaft(self, config, random, log) {
            @Override
            public long appliedAndSyncedIndex() {
                return appliedIndex();
            }
        };
    }

    static Raft takesAppliedForSyncedEverywhere(NodeId self, RaftConfig config, RandomSource random,
            Recovered log) {
        return new MisreportingRaft(self, config, random, log) {
            @Override
            public long syncedOnAllVoters() {
                return appliedIndex();
            }
        };
    }
}
