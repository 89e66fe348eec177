package org.bellwether.node.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.ClusterView.LinkTrouble;
import org.bellwether.api.ClusterView.Trouble;
import org.bellwether.api.NodeId;
import org.bellwether.transport.PeerMessage.Vitals;

/// Decides which nodes are clearly worse off than some voter. It only compares, so a cluster whose
/// nodes are all slow, all far apart, or all miss the same dead node has no sick one. Pure.
final class Diagnosis {
    private static final long FACTOR = 4;
    private static final long SYNC_MARGIN_MILLIS = 50;

    enum Symptom {
        /// The node reaches fewer voters.
        BROKEN_LINK(2, LinkTrouble.BROKEN_LINK.text()),
        /// Even its fastest sync takes much longer.
        SLOW_DISK(3, Trouble.SLOW_DISK.text()),
        /// Its round trip to a majority takes much longer.
        SLOW_LINK(5, LinkTrouble.SLOW_LINK.text());

        /// For how long the symptom must show without a break.
        private final int electionTimeouts;
        final String text;

        Symptom(int electionTimeouts, String text) {
            this.electionTimeouts = electionTimeouts;
            this.text = text;
        }

        private boolean shows(Vitals node, Vitals other) {
            return switch (this) {
                case BROKEN_LINK -> node.votersReached() != Vitals.UNKNOWN
                        && node.votersReached() < other.votersReached();
                case SLOW_DISK -> other.medianSyncMillis() != Vitals.UNKNOWN
                        && node.fastestSyncMillis() >= FACTOR * other.medianSyncMillis()
                        && node.fastestSyncMillis() >= SYNC_MARGIN_MILLIS
                                + other.medianSyncMillis();
                // Ticks are rounded down.
                case SLOW_LINK -> other.roundTripTicks() != Vitals.UNKNOWN
                        && node.roundTripTicks() >= FACTOR * (other.roundTripTicks() + 1);
            };
        }
    }

    private final long electionTimeoutNanos;
    private final Map<NodeId, Map<Symptom, Long>> sinceNanos = new TreeMap<>();
    private long updatedNanos;

    Diagnosis(Duration electionTimeout) {
        this.electionTimeoutNanos = electionTimeout.toNanos();
    }

    /// @param vitals of this node and of those that answer it
    void update(Map<NodeId, Vitals> vitals, Collection<NodeId> voters, long nowNanos) {

        updatedNanos = nowNanos;
        sinceNanos.keySet().retainAll(vitals.keySet());
        var ofVoters = voters.stream().filter(vitals::containsKey).map(vitals::get).toList();
        vitals.forEach((node, its) -> {
            var since = sinceNanos.computeIfAbsent(node, _ -> new EnumMap<>(Symptom.class));
            for (var symptom : Symptom.values()) {
                if (ofVoters.stream().anyMatch(other -> symptom.shows(its, other)))
                    since.putIfAbsent(symptom, nowNanos);
                else
                    since.remove(symptom);
            }
        });
    }

    /// Called after a pause of this process, which is no evidence.
    void forget() {
        sinceNanos.values().forEach(Map::clear);
    }

    /// Whether the node has shown this symptom for long enough.
    boolean has(NodeId node, Symptom symptom) {
        var symptoms = sinceNanos.get(node);
        var since = symptoms == null ? null : symptoms.get(symptom);
        return since != null
                && updatedNanos - since >= symptom.electionTimeouts * electionTimeoutNanos;
    }

    /// Whether the node answers, and shows not even the beginning of one of these symptoms.
    boolean isFreeOf(NodeId node, Collection<Symptom> symptoms) {
        var since = sinceNanos.get(node);
        return since != null && symptoms.stream().noneMatch(since::containsKey);
    }
}
