package org.bellwether.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.SecurityRecord;
import org.bellwether.raft.Membership;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.tests.fuzz.FuzzTarget;

/// The head of a snapshot or a backup, and the membership in it. An accepted membership must survive its encoding.
public final class SnapshotHeadTarget implements FuzzTarget {
    static Member member(int number) {
        return new Member(new NodeId(new UUID(1, number)), "n" + number, true,
                new Address("127.0.0.1", 7500 + number), new Address("::1", 7400 + number));
    }

    /// Returns heads with every version of the membership's format.
    static List<SnapshotHead> heads() {
        var first = member(1);
        var plain = new Membership(new ClusterId(new UUID(2, 2)), List.of(first, member(2)));
        var changed = plain.withLearner(member(3), new UUID(3, 3)).without(member(2).id())
                .withAddresses(first.id(), first.peer(), first.http(),
                        new RespAddresses(new Address("h", 6401), null));
        var secure = changed.withSecurity(SecurityRecord.NONE.next(Bytes.utf8("settings")));
        var dated = CommitMetadata.NONE.withAppliedIndex(9)
                .withVersion(CommitMetadata.DATES_VERSION, 1_000);
        return List.of(new SnapshotHead(1, plain.bootstrapEntry(), CommitMetadata.NONE),
                new SnapshotHead(2, changed.bootstrapEntry(), dated),
                new SnapshotHead(3, plain.withLeaseReads(true).bootstrapEntry(), dated),
                new SnapshotHead(4, secure.bootstrapEntry(), dated));
    }

    @Override
    public List<byte[]> examples() {
        return heads().stream().map(head -> head.encode().array()).toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        Membership membership;
        try {
            membership = Membership
                    .decode(SnapshotHead.decode(Bytes.wrap(input)).membership().payload());
        } catch (IllegalArgumentException refused) {
            return false;
        }
        assertEquals(membership, Membership.decode(membership.encode()));
        return true;
    }
}
