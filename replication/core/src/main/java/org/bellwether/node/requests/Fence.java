package org.bellwether.node.requests;

/// Ends the doubt after a lost link if the leader stays, so that no later term will end it. The
/// leader promises to append none of the covered requests any more, and names the end of its log.
///
/// @param through the last covered ID
/// @param index   the end of the leader's log; [#UNCONFIRMED] until it has replied
record Fence(KnownLeader leader, long through, long index) {
    static final long UNCONFIRMED = Long.MAX_VALUE;

    boolean covers(KnownLeader receiver, long id) {
        return id <= through && receiver.equals(leader);
    }
}
