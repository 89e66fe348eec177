package org.bellwether.node;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Effects;
import org.bellwether.raft.Event;
import org.bellwether.raft.Message;
import org.bellwether.raft.Raft;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Explains elections at the debug level. [Raft] is pure and cannot log, so this class derives the
/// reasons from an event, its effects and the resulting state.
final class ElectionLog {
    private static final Logger log = LoggerFactory.getLogger(ElectionLog.class);

    private final Raft raft;
    private final NodeId self;
    /// The term in which this node led before the current event, or 0.
    private long ledTerm;
    /// The nodes whose pre-vote this node has requested since it last knew a leader. It repeats
    /// the request many times per second, and logs only the first.
    private final Set<NodeId> askedForPreVote = new HashSet<>();

    ElectionLog(NodeId self, Raft raft) {
        this.self = self;
        this.raft = raft;
    }

    void afterEvent(Event event, Effects effects) {
        if (log.isDebugEnabled()) {
            logEvent(event);
            if (ledTerm > 0 && !raft.leads())
                log.debug("stepping down as the leader: {}", whySteppedDown(event));
            logSent(event, effects);
        }
        if (raft.leader() != null) askedForPreVote.clear();
        ledTerm = raft.leads() ? raft.term() : 0;
    }

    private void logEvent(Event event) {
        if (event instanceof Event.Received(var from, Message.VoteReply reply)) {
            log.debug("{} {} this node its {} in term {}", nameOf(from),
                    reply.granted() ? "granted" : "refused", word(reply.kind()), reply.term());
        } else if (event instanceof Event.Disconnected(var peer)) {
            log.debug("the connection from {} closed", nameOf(peer));
        } else if (event instanceof Event.SpaceToLead(boolean has)) {
            log.debug("this node {} the disk space to become the leader", has ? "has" : "lacks");
        }
    }

    private void logSent(Event event, Effects effects) {
        var sent = new ArrayList<>(effects.sendNow());
        sent.addAll(effects.sendWhenSynced());
        for (var envelope : sent) {
            if (envelope.message() instanceof Message.VoteRequest request) {
                if (request.kind() == Message.VoteKind.PRE_VOTE
                        && !askedForPreVote.add(envelope.to()))
                    continue;
                log.debug("asking {} for a {} in term {}, with log position {}: {}",
                        nameOf(envelope.to()), word(request.kind()),
                        request.term(), request.last(), whyAsking(request.kind()));
            } else if (envelope.message() instanceof Message.TimeoutNow) {
                log.debug("asking {} to take over as the leader",
                        nameOf(envelope.to()));
            } else if (envelope.message() instanceof Message.VoteReply reply
                    && event instanceof Event.Received(var from, Message.VoteRequest asked)) {
                log.debug("{} {} a {} in term {}{}", reply.granted() ? "granting" : "refusing",
                        nameOf(from), word(asked.kind()), asked.term(),
                        reply.granted() ? "" : ": " + whyRefused(from, asked));
            }
        }
    }

    private String nameOf(NodeId node) {
        return raft.membership().nameOf(node);
    }

    private static String word(Message.VoteKind kind) {
        return kind == Message.VoteKind.PRE_VOTE ? "pre-vote" : "vote";
    }

    private static String whyAsking(Message.VoteKind kind) {
        return switch (kind) {
            case PRE_VOTE -> "this node has no contact with a leader";
            case VOTE -> "a quorum granted the pre-vote";
            case TRANSFER -> "the leader is transferring leadership to this node";
        };
    }

    private String whySteppedDown(Event event) {
        if (raft.term() > ledTerm) {
            return (event instanceof Event.Received(var from, var _) ? nameOf(from) : "a snapshot")
                    + " has the newer term " + raft.term();
        }
        if (!raft.membership().isVoter(self)) return "this node is no longer a voter";
        long unsynced = raft.last().index() - raft.syncedIndex();
        return "no quorum answered within the election timeout"
                + (unsynced > 0 ? ", or the fsync of " + unsynced + " entries hangs" : "");
    }

    private String whyRefused(NodeId candidate, Message.VoteRequest request) {
        if (!request.last().isAtLeastAsUpToDateAs(raft.last()))
            return "its log ends at " + request.last() + ", before this node's at " + raft.last();
        var vote = raft.ballot().vote();
        if (request.term() == raft.term() && vote != null && !vote.equals(candidate))
            return "this node has voted for " + nameOf(vote);
        if (request.term() <= raft.term()) return "this node is already in term " + raft.term();
        var leader = raft.leader();
        return leader == null
                ? "the lease of the last leader may still be valid"
                : "the leader is still " + nameOf(leader);
    }
}
