package org.bellwether.raft;

import java.util.List;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// All inputs of a [Raft].
public sealed interface Event {
    /// One tick of time has passed. The core has no other clock.
    record Tick() implements Event {}

    /// This node stood still for this many ticks. They bring a leader's next heartbeat nearer,
    /// because its followers may have counted them. They count for no timeout.
    record TicksMissed(int ticks) implements Event {}

    /// The leader may pause soon, so its silence must not cause an early election.
    record PauseExpected() implements Event {}

    record Received(NodeId from, Message message) implements Event {}

    /// Appends these payloads, one entry each. Only for a leader that [accepts
    /// proposals][Raft#acceptsProposals].
    record Propose(List<byte[]> payloads) implements Event {}

    /// Appends this membership; it is in effect at once (thesis §4.1). Only for a leader that
    /// [accepts it][Raft#acceptsReconfiguration], and with at most one voter more or less.
    record Reconfigure(Membership next) implements Event {}

    /// Requests a linearizable read: [Effects#readableThrough] releases the ticket when the read
    /// may be served. Tickets rise and are never reused.
    record Read(long ticket) implements Event {}

    /// The disk has synced a group.
    record DiskSynced(Synced synced) implements Event {}

    /// A link from this peer has opened; messages that were under way on an older link are lost.
    record Connected(NodeId peer) implements Event {}

    /// The link from this peer has closed: a hint that its process died. A link that was replaced
    /// by a newer one is not reported.
    record Disconnected(NodeId peer) implements Event {}

    /// The entries that [Effects#fetch] requested, in order and without gaps; empty if the log does
    /// not hold them.
    record Fetched(NodeId peer, List<Entry> entries) implements Event {}

    /// The log on disk was compacted through `base`. Entries up to there were delivered before.
    record Compacted(Position base) implements Event {}

    /// The state as of `base` was installed and is durable. The log needs no entry before it, and
    /// delivery continues after it.
    ///
    /// @param membership the entry with the membership in effect at `base`
    record Installed(Position base, Entry membership) implements Event {}

    /// Whether the log has space for the first entry of a new term; initially assumed. Without
    /// space, this node does not campaign.
    record SpaceToLead(boolean has) implements Event {}

    /// The leader commits neither this entry of its own term nor a later one, until the next such event
    /// or the end of its term.
    ///
    /// @param index 0 for none
    record HoldCommit(long index) implements Event {}

    /// Tells the commit index to each follower that does not know yet that this index is committed.
    /// Every tick does the same for the latest commit index; this event is for a caller with a more
    /// exact timer, see [Raft#hasUnannouncedCommit].
    record Announce(long index) implements Event {}

    /// Ranks the voters for each handover that names no target, until the next such event. The
    /// leader takes the first one that it hears. Voters that are not listed come last.
    record Successors(List<NodeId> bestFirst) implements Event {}

    /// Starts a leadership transfer.
    ///
    /// @param to the new leader; null for the best of the [Successors]
    record Transfer(@Nullable NodeId to) implements Event {}
}
