package org.bellwether.server.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.UUID;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Command;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Placement;
import org.bellwether.api.Refusal;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.PopId;
import org.bellwether.machine.call.KeepingPop;
import org.bellwether.machine.call.PopRelease;
import org.bellwether.node.requests.Receipts;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Position;
import org.bellwether.redis.RedisCommands;
import org.bellwether.transport.Addressee;
import org.bellwether.transport.BadFrameException;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.WaitRequest;

/// Samples of the encodings that version 6 has added outside of the state machine: receipts, the
/// membership, forwarded commands, and frames between nodes.
final class Version6Encodings {
    static final String NAME = "version-6-encodings";

    private static final NodeId NODE = new NodeId(new UUID(1, 2));
    private static final NodeId OTHER = new NodeId(new UUID(3, 4));
    private static final Address PEER = new Address("peer.example", 7501);
    private static final Address HTTP = new Address("http.example", 7401);
    private static final Placement PREFERRED = new Placement("a", Placement.Duty.PREFERRED_LEADER);

    private final EncodingSamples samples = new EncodingSamples();

    private Version6Encodings() {}

    /// Returns the name and the bytes of each sample.
    static List<Recording.Entry> record() throws BadFrameException {
        var all = new Version6Encodings();
        all.samples.add("receipts", receipts());
        all.addMembership();
        all.addCommands();
        all.addFrames();
        return all.samples.entries();
    }

    /// Returns a run of three receipts, one of them too large, and the receipt of a blocking pop.
    static byte[] receipts() {
        var written = new Outcome.Applied(new Result.Written(true), new Revision(5));
        var tooLarge = new Outcome.Refused(new Refusal.Rejected("x".repeat(100)));
        var refused = new Outcome.Refused(new Refusal.Rejected("ERR"));
        return Receipts.encode(List.of(new Receipts.Receipt(NODE, 6, 7, written),
                new Receipts.Receipt(NODE, 6, 8, tooLarge),
                new Receipts.Receipt(NODE, 6, 9, refused),
                new Receipts.Receipt(OTHER, 10, Receipts.OF_ACCEPTANCE, written)), 50, 1_000);
    }

    private void addMembership() {
        var resp = new RespAddresses(new Address("resp.example", 6401), null);
        var membership = new Membership(new ClusterId(new UUID(5, 6)), List.of(
                new Member(NODE, "n1", true, PEER, HTTP, resp, PREFERRED, null),
                new Member(OTHER, "n2", false, PEER, HTTP, resp, Placement.NONE, NODE),
                new Member(new NodeId(new UUID(7, 8)), "n3", false, PEER, HTTP, resp,
                        new Placement("b", Placement.Duty.STANDBY), null)));
        assertEquals(membership, Membership.decode(membership.encode()));
        samples.add("membership", membership.encode());
    }

    private void addCommands() {
        var pop = new PopId(NODE, 3);
        samples.add("place", new Command.Place(NODE, PREFERRED));
        samples.add("join as a standby", new Command.Join(new UUID(5, 6), "n3", PEER, HTTP, true));
        samples.add("keeping pop",
                new Command.DefinedCall(KeepingPop.of(RedisCommands.call("LPOP", "q"), pop)));
        samples.add("confirm pops", PopRelease.CONFIRM_POPS.of(List.of(pop)));
        samples.add("return pops", PopRelease.RETURN_POPS.of(List.of(pop)));
    }

    private void addFrames() throws BadFrameException {
        int term = 2;
        samples.add("forward with receipts",
                new PeerMessage.Forward(9, Addressee.leaderOf(term), 3, Ack.QUORUM,
                        List.of(CommandCodec.encode(new Command.Clear())), 4));
        samples.add("claim with a receipt",
                new PeerMessage.WaitRequests(3, 4, true, List.of(new WaitRequest.Accept(5)), term));
        samples.add("fence request", new PeerMessage.FenceRequest(term, 3, 4));
        samples.add("fence reply", new PeerMessage.FenceReply(4, new Position(term, 5)));
        samples.add("lease times",
                new PeerMessage.LeaseTimes(term, List.of(new PeerMessage.LeaseTime(3, 4, 5))));
        samples.add("stopping", new PeerMessage.Stopping());
        samples.add("request dropped", new PeerMessage.RequestDropped());
        samples.add("leader strained", new PeerMessage.Strained());
    }
}
