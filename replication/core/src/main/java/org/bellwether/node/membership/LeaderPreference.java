package org.bellwether.node.membership;

import java.time.Duration;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks for leadership while this node is a healthy preferred leader, and the leader is not one.
///
/// The preferred node asks, because only it knows that it is about to stop. Each handover pauses
/// writes, so the wait doubles until this node has kept its leadership for a while.
public final class LeaderPreference {
    private static final Logger log = LoggerFactory.getLogger(LeaderPreference.class);
    private static final int WAIT_HEARTBEATS_MIN = 100;
    private static final int WAIT_HEARTBEATS_MAX = 6_400;
    private static final int SETTLED_HEARTBEATS = 600;

    private final NodeId self;
    private final Duration timeout;
    private final KeyValueStore store;
    private final VoterRules rules;
    private boolean wantsToLead;
    private boolean isAsking;
    private int waitHeartbeats = WAIT_HEARTBEATS_MIN;
    private long term;
    /// For how long in this term the node has led, or could have.
    private long heartbeats;
    private long lastCommitIndex;

    public LeaderPreference(NodeSettings settings, KeyValueStore store, VoterRules rules) {
        this.self = settings.self();
        this.timeout = settings.cluster().electionTimeout();
        this.store = store;
        this.rules = rules;
        this.wantsToLead = settings.joinRecord().self().placement().isPreferredLeader();
    }

    /// The node is about to stop.
    public void stop() {
        wantsToLead = false;
    }

    public void onHeartbeat(Raft raft) {
        if (!wantsToLead) return;
        heartbeats = raft.term() == term ? heartbeats + 1 : 0;
        term = raft.term();
        if (raft.leads()) {
            if (heartbeats >= SETTLED_HEARTBEATS) waitHeartbeats = WAIT_HEARTBEATS_MIN;
            return;
        }
        var next = nextLeader();
        if (next == null || !next.member().id().equals(self)) {
            heartbeats = 0;
            return;
        }
        boolean hasCaughtUp = Math.min(next.appliedIndex(), raft.syncedIndex()) >= lastCommitIndex;
        lastCommitIndex = next.appliedIndex() + next.lag();
        if (isAsking || heartbeats < waitHeartbeats || !hasCaughtUp) return;
        isAsking = true;
        log.info("asking for leadership, because this node is a preferred leader");
        store.write(new Command.Transfer(self), timeout, this::answered);
    }

    private void answered(Outcome outcome) {
        isAsking = false;
        if (rules.repeatsRequestToLead(outcome)) return;
        heartbeats = 0;
        waitHeartbeats = Math.min(2 * waitHeartbeats, WAIT_HEARTBEATS_MAX);
    }

    /// Returns the first healthy preferred voter, so that only one asks; null if none should.
    private ClusterView.@Nullable Peer nextLeader() {
        var node = store.node();
        var leader = node.leader();
        if (node.notReady() != null || leader == null || leader.placement().isPreferredLeader())
            return null;
        return store.cluster().members().stream()
                .filter(peer -> peer.member().voter()
                        && peer.member().placement().isPreferredLeader()
                        && peer.isUp() && peer.troubles().isEmpty()
                        && !peer.linkTroubles().contains(ClusterView.LinkTrouble.BROKEN_LINK))
                .findFirst().orElse(null);
    }
}
