package org.bellwether.raft;

import org.jspecify.annotations.Nullable;

/// The leader's knowledge about another node.
///
/// @param connected   whether the link from the peer is open
/// @param heardEver   whether the peer was heard in this term
/// @param silentTicks ticks since the peer was last heard, or since this node became leader
/// @param echoedRound the latest heartbeat round that the peer has answered; 0 if none
/// @param bytesSent   payload bytes of all entries sent in this term
/// @param missing     the last loss of entries that the peer had acknowledged in this term; null if none
public record PeerReport(boolean connected, boolean heardEver, int silentTicks, long echoedRound,
        long matchIndex, long appliedIndex, long bytesSent, @Nullable MissingEntries missing) {

    /// @param after   the last entry that the peer still held
    /// @param through the last entry that the peer had acknowledged
    public record MissingEntries(long after, long through) {}
}
