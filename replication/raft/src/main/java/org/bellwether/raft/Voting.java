package org.bellwether.raft;

import org.bellwether.api.NodeId;

/// Answers requests for votes and pre-votes, in every role (Raft §5.2 and §5.4.1, thesis §4.2.3 and
/// §9.6). The candidate decides by its own membership whether a vote counts: a new voter may not
/// know yet that it is one, and its vote may be needed (thesis §4.2.2).
final class Voting {
    private final Raft core;

    Voting(Raft core) {
        this.core = core;
    }

    void requested(NodeId from, Message.VoteRequest request) {
        boolean upToDate = request.last().isAtLeastAsUpToDateAs(core.log.last());
        boolean hasLeader = staysWithLeader(from, request.kind());
        if (request.kind() == Message.VoteKind.PRE_VOTE) {
            boolean granted = request.term() > core.term() && upToDate && !hasLeader;
            if (granted && core.role() instanceof Follower follower) follower.grantedPreVote(from);
            if (granted && core.role() instanceof Candidate rival) rival.grantedPreVote(from);
            core.out.send(from, new Message.VoteReply(granted ? request.term() : core.term(),
                    request.kind(), granted));
            return;
        }
        if (request.term() > core.term()) {
            if (hasLeader) {
                refuse(from, request.kind());
                return;
            }
            core.becomeFollower(request.term(), null);
        }
        var vote = core.ballot().vote();
        boolean free = vote == null || vote.equals(from);
        if (request.term() == core.term() && free && upToDate) {
            grant(from, request.kind());
        } else {
            refuse(from, request.kind());
        }
    }

    /// A node that hears a leader grants no vote and does not adopt the new term, so a node that
    /// was disconnected cannot disturb the cluster when it returns. A leader counts as hearing
    /// itself. Exception: if the leader itself asks for a vote in a later term, it does not lead
    /// any longer.
    private boolean staysWithLeader(NodeId candidate, Message.VoteKind kind) {
        if (kind == Message.VoteKind.TRANSFER) return false;
        return hearsLeader() && !candidate.equals(core.leader())
                || core.mustWithholdVote() && !candidate.equals(core.leaderContact.lastLeader());
    }

    private boolean hearsLeader() {
        return switch (core.role()) {
            case Leader _ -> true;
            case Follower follower -> follower.hearsLeader();
            case Candidate _ -> false;
        };
    }

    private void grant(NodeId candidate, Message.VoteKind kind) {
        // A candidate whose vote is still free has only sent pre-votes.
        if (core.role() instanceof Candidate) core.becomeFollower(core.term(), null);
        core.updateBallot(new Ballot(core.term(), candidate));
        if (core.role() instanceof Follower follower) follower.grantedVote(candidate, kind);
        core.out.sendWhenSynced(candidate, new Message.VoteReply(core.term(), kind, true));
    }

    private void refuse(NodeId candidate, Message.VoteKind kind) {
        core.out.send(candidate, new Message.VoteReply(core.term(), kind, false));
    }
}
