package org.bellwether.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages between nodes about the log. Every handler tolerates loss, duplication, reordering
/// and delay. `term` is the sender's term, except where a record says otherwise.
public sealed interface Message {
    long term();

    /// A response. It may arrive when the sender of the request does not wait for it any longer.
    sealed interface Reply extends Message {}

    /// The purpose of a vote request.
    enum VoteKind {
        /// Thesis §9.6: asks before the candidate raises its term, so that a node that was
        /// disconnected does not disturb the others. `term` is the term in which the sender *would*
        /// campaign, and the receiver's [Ballot] does not change.
        PRE_VOTE, VOTE,
        /// A vote after [TimeoutNow]: voters grant it although they still hear the leader (thesis
        /// §3.10).
        TRANSFER
    }

    /// @param last the last position of the candidate's log (Raft §5.4.1)
    record VoteRequest(long term, VoteKind kind, Position last) implements Message {}

    /// @param term for a granted pre-vote: the term of the request
    record VoteReply(long term, VoteKind kind, boolean granted) implements Reply {}

    /// Raft §5.3.
    ///
    /// @param previous    the position just before `entries`
    /// @param commitIndex the last entry that the leader knows to be committed
    record Append(long term, Position previous, List<Entry> entries,
            long commitIndex) implements Message {
        public Append {
            entries = List.copyOf(entries);
        }

        /// The follower's log equals the leader's up to this position once it has taken the
        /// message.
        public Position last() {
            return entries.isEmpty() ? previous : entries.getLast().position();
        }
    }

    /// The log is committed up to this position. The leader sends it when the commit index has
    /// risen and no append carried it for one tick; it is not answered. A follower that holds the
    /// position holds every entry before it (Raft §5.3).
    record Committed(long term, Position through) implements Message {}

    /// The follower has synced the leader's log up to this position.
    record AppendAck(long term, Position matched) implements Reply {}

    /// The follower does not hold `previous`.
    ///
    /// @param hint the last position in the follower's log that may still match: at or before
    ///     `previous`, with a term that is not higher (fast back-up, Raft §5.3 end)
    record AppendReject(long term, Position previous, Position hint) implements Reply {}

    /// The leader's log begins after `base` and does not hold the next entry that the follower
    /// needs, so the follower must install a snapshot (Raft §7; the core does not transfer the
    /// state itself). Repeated with the timed heartbeats, until the follower's log reaches `base`
    /// and it answers with [AppendAck].
    record SnapshotOffer(long term, Position base) implements Message {}

    /// Sent at every heartbeat interval, for every read round, and when many appends are in flight.
    ///
    /// @param round rises, and is never reused within a term: a reply proves that the leader still
    ///     led when the round *started* (Raft §8, thesis §6.4)
    /// @param commitIndex at most the last entry that this follower is known to hold
    record Heartbeat(long term, long round, long commitIndex) implements Message {
        /// In replies that answer no round of the current leader; real rounds start at 1.
        public static final long NO_ROUND = 0;
    }

    /// @param last         the last position of the sender's log, synced or not: shows the leader
    ///     which appends have arrived
    /// @param appliedIndex the last entry that was delivered for applying, for the status of the
    ///     node
    record HeartbeatReply(long term, long round, Position last,
            long appliedIndex) implements Reply {}

    /// The leader hands over: the receiver campaigns at once, without a pre-vote (thesis §3.10).
    record TimeoutNow(long term) implements Message {}

    /// A replica asks up to which index it must apply the log before it serves reads that arrived
    /// before this request.
    ///
    /// @param ticket rises with every request; only repetitions have the same one, because a reply
    ///     to any copy counts
    record ReadRequest(long term, long ticket) implements Message {}

    /// @param index the leader's commit index, confirmed by a majority after the request was
    ///     sent; null if this node cannot tell because it does not lead
    record ReadReply(long term, long ticket, @Nullable Long index) implements Reply {}
}
