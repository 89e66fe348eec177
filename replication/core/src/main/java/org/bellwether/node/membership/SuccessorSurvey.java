package org.bellwether.node.membership;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.bellwether.api.ClusterView;
import org.bellwether.api.ClusterView.LinkTrouble;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.membership.Diagnosis.Symptom;
import org.bellwether.node.membership.SuccessorRanking.Contact;
import org.bellwether.node.membership.SuccessorRanking.Fitness;
import org.bellwether.node.membership.SuccessorRanking.Prospect;
import org.bellwether.node.membership.SuccessorRanking.Soundness;
import org.bellwether.node.state.StateMaintenance;
import org.bellwether.raft.Message;
import org.bellwether.raft.PeerReport;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Collects what this node knows about the voters, as the input of the [SuccessorRanking]. It also
/// runs on followers, so that a new leader can rank before the first reports arrive.
final class SuccessorSurvey {
    private static final int RECENT_HEARTBEATS = 3;
    /// A voter may take this long to apply a committed entry, and to report that.
    private static final int APPLY_HEARTBEATS = 10;
    private static final int DOUBT_HEARTBEATS = 100;

    private final NodeId self;
    private final ClusterConfig config;
    private final StateMaintenance maintenance;
    private final NodeHealth health;
    private final Diagnosis diagnosis;
    private final Throttling throttling;
    private final ClusterViewBuilder views;
    /// The commit index at each of the last heartbeats.
    private final Deque<Long> commitIndexes = new ArrayDeque<>(List.of(0L));
    private long previousCommitIndex;
    /// The nodes that have lately handed leadership over, and how many heartbeats ago.
    private final Map<NodeId, Integer> resigned = new TreeMap<>();

    SuccessorSurvey(NodeSettings settings, StateMaintenance maintenance, NodeHealth health,
            Diagnosis diagnosis, Throttling throttling, ClusterViewBuilder views) {
        this.self = settings.self();
        this.config = settings.cluster();
        this.maintenance = maintenance;
        this.health = health;
        this.diagnosis = diagnosis;
        this.throttling = throttling;
        this.views = views;
    }

    void onHeartbeat(Raft raft) {
        previousCommitIndex = commitIndexes.getLast();
        commitIndexes.addLast(raft.commitIndex());
        if (commitIndexes.size() > APPLY_HEARTBEATS) commitIndexes.removeFirst();
        resigned.replaceAll((_, heartbeats) -> heartbeats + 1);
        resigned.values().removeIf(heartbeats -> heartbeats > DOUBT_HEARTBEATS);
    }

    /// Called before Raft handles the message.
    void received(Raft raft, Message message) {
        boolean isHandover = message instanceof Message.TimeoutNow
                || message instanceof Message.VoteRequest request
                        && request.kind() == Message.VoteKind.TRANSFER;
        var leader = raft.leader();
        if (isHandover && leader != null) resigned.put(leader, 0);
    }

    /// Whether this node knows that the tables of a node, which may be itself, need a repair.
    private boolean hasCorruptTables(NodeId node) {
        return maintenance.integrity().hasCorruptTables(node);
    }

    /// Returns the other voters as their leader sees them; none if this node does not lead.
    List<Prospect> ofFollowers(Raft raft, long nowNanos) {
        var voters = new ArrayList<Prospect>();
        for (var member : raft.membership().members()) {
            var id = member.id();
            var report = raft.report(id);
            if (!member.voter() || report == null) continue;
            voters.add(new Prospect(id, contactWith(id, report, nowNanos), tablesOf(id, report),
                    report.matchIndex() < previousCommitIndex, fitnessOf(member),
                    throttling.hasWarned(id), health.hasReported(id, nowNanos),
                    health.hasHeadroom(id, nowNanos),
                    member.placement().duty(), report.matchIndex()));
        }
        return voters;
    }

    /// Returns a voter as the leader has described it to all nodes, without the figures that change
    /// with each write. So all nodes rank it alike.
    Prospect ofPublished(ClusterView.Peer peer) {
        var member = peer.member();
        boolean isTroubled = !peer.troubles().isEmpty() || peer.linkTroubles().stream()
                .anyMatch(trouble -> trouble != LinkTrouble.SLOW_LINK || !mayBeDistant(member));
        return new Prospect(member.id(), peer.isUp() ? Contact.RECENT : Contact.OVERDUE,
                hasCorruptTables(member.id()) || peer.appliedIndex() == 0
                        ? Soundness.CORRUPT
                        : Soundness.SOUND,
                false, isTroubled ? Fitness.TROUBLED : Fitness.UNPROVEN, false, true, false,
                member.placement().duty(), 0);
    }

    private Contact contactWith(NodeId voter, PeerReport report, long nowNanos) {
        if (!report.connected()) return Contact.CLOSED;
        // Until a voter answers a new leader, its vote shows that it is alive.
        var silence = report.heardEver()
                ? config.tick().multipliedBy(report.silentTicks())
                : views.silence(voter, nowNanos);
        return silence.compareTo(config.heartbeat().multipliedBy(RECENT_HEARTBEATS)) < 0
                ? Contact.RECENT
                : Contact.OVERDUE;
    }

    private Soundness tablesOf(NodeId voter, PeerReport report) {
        var divergence = maintenance.divergence();
        boolean hasPlaceholder = report.echoedRound() > 0 && report.appliedIndex() == 0;
        if (hasPlaceholder || divergence.differs(voter)) return Soundness.CORRUPT;
        // Over this leader's slow links, every voter seems to lag.
        boolean lags = report.appliedIndex() < commitIndexes.getFirst()
                && !diagnosis.has(self, Symptom.SLOW_LINK);
        boolean isUpToDate = !lags && report.echoedRound() > 0;
        if (hasCorruptTables(voter)) return isUpToDate ? Soundness.DOUBTFUL : Soundness.CORRUPT;
        if (!isUpToDate) return Soundness.LAGGING;
        // Two corrupt nodes must not pass leadership back and forth, even if their cluster version
        // has no message that tells of corruption.
        boolean isDoubtful = resigned.containsKey(voter)
                && maintenance.integrity().of(voter) == null
                || divergence.awaitsChecksumOf(voter);
        return isDoubtful && hasCorruptTables(self) ? Soundness.DOUBTFUL : Soundness.SOUND;
    }

    private Fitness fitnessOf(Member voter) {
        var id = voter.id();
        var seen = health.healthOf(id);
        if (seen != null && !seen.troubles().isEmpty() || symptomOf(voter) != null)
            return Fitness.TROUBLED;
        return diagnosis.isFreeOf(id, relevantSymptoms(voter)) ? Fitness.WELL : Fitness.UNPROVEN;
    }

    /// Returns a symptom that makes this member a bad leader, or null.
    @Nullable
    Symptom symptomOf(Member member) {
        return relevantSymptoms(member).stream()
                .filter(symptom -> diagnosis.has(member.id(), symptom)).findFirst().orElse(null);
    }

    private static Set<Symptom> relevantSymptoms(Member member) {
        var symptoms = EnumSet.allOf(Symptom.class);
        if (mayBeDistant(member)) symptoms.remove(Symptom.SLOW_LINK);
        return symptoms;
    }

    /// The operator may prefer a distant node, because the application is beside it.
    private static boolean mayBeDistant(Member member) {
        return member.placement().isPreferredLeader();
    }
}
