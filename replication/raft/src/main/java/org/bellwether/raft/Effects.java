package org.bellwether.raft;

import java.util.List;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// The work that one event for [Raft] requires from the node. A node never promises anything that
/// its disk may lose: every message that depends on the disk is in `sendWhenSynced`.
///
/// @param sendNow        messages that promise nothing about this node's disk: appends, heartbeats,
///     refusals
/// @param persist        one group for the disk; null if there is nothing to write
/// @param sendWhenSynced vote requests, votes and acknowledgements. They leave in order, when this
///     group *and all groups before it* are synced; without a group, when all earlier groups are
/// @param committed      apply these entries in order, exactly once, before serving reads. Their
///     changes may be stored only up to [Raft#syncedIndex]
/// @param readableThrough reads with this ticket or a lower one may be served from the state after
///     `committed`; 0 if no read is released. A read that no leader confirms is never released; its
///     caller gives up at its deadline
/// @param fetch          read these entries from the log on disk and answer with [Event.Fetched]
/// @param snapshotFrom   fetch a snapshot from this node, unless that is under way, and answer with
///     [Event.Installed]; repeated until then. Null if no snapshot is needed
public record Effects(List<Envelope> sendNow, @Nullable Persist persist,
        List<Envelope> sendWhenSynced, List<Entry> committed, long readableThrough,
        List<Fetch> fetch, @Nullable NodeId snapshotFrom) {

    /// Entries that a follower needs and that are not in memory. One fetch is under way per
    /// follower.
    public record Fetch(NodeId peer, long fromIndex, int bytesMax) {}
}
