package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// A node in the membership, which is replicated through the log.
///
/// @param name  a short name for users, such as `n1`
/// @param voter whether the node votes and counts for a majority; otherwise it is a learner
/// @param peer  address for the other nodes
/// @param http  address for HTTP clients
/// @param resp  addresses for Redis clients; none if the node has not announced them yet
/// @param placement its zone and duty. Only [ClusterView] always reports it
/// @param replaces  the lost voter whose vote this learner is about to take over, or null
public record Member(NodeId id, String name, boolean voter, Address peer, Address http,
        RespAddresses resp, Placement placement, @Nullable NodeId replaces) {

    /// Creates a member without a zone or a special duty.
    public Member(NodeId id, String name, boolean voter, Address peer, Address http,
            RespAddresses resp) {
        this(id, name, voter, peer, http, resp, Placement.NONE, null);
    }

    /// Creates a member that has not announced addresses for Redis clients.
    public Member(NodeId id, String name, boolean voter, Address peer, Address http) {
        this(id, name, voter, peer, http, RespAddresses.NONE);
    }

    /// Returns this member with or without a vote.
    public Member withVoter(boolean votes) {
        return new Member(id, name, votes, peer, http, resp, placement, votes ? null : replaces);
    }

    /// Returns this member with another zone or duty.
    public Member withPlacement(Placement next) {
        return new Member(id, name, voter, peer, http, resp, next, replaces);
    }

    /// Returns this member at other addresses.
    public Member at(Address newPeer, Address newHttp, RespAddresses newResp) {
        return new Member(id, name, voter, newPeer, newHttp, newResp, placement, replaces);
    }

    /// Whether these are the addresses of this member.
    public boolean isAt(Address somePeer, Address someHttp, RespAddresses someResp) {
        return peer.equals(somePeer) && http.equals(someHttp) && resp.equals(someResp);
    }
}
