package org.bellwether.node.checksums;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Position;
import org.bellwether.storage.TableChecksum;
import org.bellwether.transport.PeerMessage.MajorityChecksum;
import org.bellwether.transport.PeerMessage.MarkerChecksum;
import org.junit.jupiter.api.Test;

/// Only a majority of the voters decides which checksum is correct.
class ChecksumQuorumTest {
    private static final NodeId A = id(1);
    private static final NodeId B = id(2);
    private static final NodeId C = id(3);
    private static final NodeId LEARNER = id(4);
    private static final List<NodeId> VOTERS = List.of(A, B, C);
    private static final TableChecksum RIGHT = new TableChecksum(10, 1);
    private static final TableChecksum WRONG = new TableChecksum(10, 2);
    private static final TableChecksum WRONG_TOO = new TableChecksum(11, 1);

    private final ChecksumQuorum quorum = new ChecksumQuorum();

    private static NodeId id(int number) {
        return new NodeId(new UUID(1, number));
    }

    private static Position at(long index) {
        return new Position(3, index);
    }

    private void report(NodeId node, long index, TableChecksum checksum) {
        quorum.add(node, new MarkerChecksum(at(index), checksum));
    }

    @Test
    void majorityDecidesWhateverTheOrderOfReports() {
        report(A, 5, WRONG);
        assertNull(quorum.majorityChecksum(VOTERS, 0),
                "one report is no majority, not even the leader's");
        report(B, 5, RIGHT);
        assertNull(quorum.majorityChecksum(VOTERS, 0));
        report(C, 5, RIGHT);
        var majority = new MajorityChecksum(at(5), RIGHT);
        assertEquals(majority, quorum.majorityChecksum(VOTERS, 0));
        assertEquals(List.of(A), quorum.differingNodes(majority));
        assertTrue(quorum.agrees(B, majority));
        assertFalse(quorum.agrees(A, majority));
        assertFalse(quorum.agrees(LEARNER, majority), "a node without a report does not agree");
    }

    @Test
    void leaderAnnouncesTheMajorityChecksumOnlyIfItsOwnMatches() {
        report(B, 5, RIGHT);
        report(C, 5, RIGHT);
        var majority = new MajorityChecksum(at(5), RIGHT);
        assertEquals(majority, quorum.majorityChecksum(VOTERS, 0));
        assertFalse(quorum.mayAnnounce(A, majority),
                "followers would copy tables that may be wrong");
        report(A, 5, WRONG);
        assertFalse(quorum.mayAnnounce(A, majority));
        assertTrue(quorum.mayAnnounce(B, majority));
        assertTrue(quorum.mayAnnounce(A, new MajorityChecksum(at(5), null)),
                "no node copies tables if there is no correct checksum");
    }

    @Test
    void learnerChecksumIsComparedButNotCounted() {
        report(A, 5, RIGHT);
        report(LEARNER, 5, RIGHT);
        assertNull(quorum.majorityChecksum(VOTERS, 0));
        report(B, 5, RIGHT);
        report(LEARNER, 5, WRONG);
        assertEquals(List.of(LEARNER), quorum.differingNodes(new MajorityChecksum(at(5), RIGHT)));
    }

    @Test
    void noChecksumIsCorrectIfAllVotersReportedWithoutAMajority() {
        report(A, 5, RIGHT);
        report(B, 5, WRONG);
        assertNull(quorum.majorityChecksum(VOTERS, 0), "the third may still decide");
        report(C, 5, WRONG_TOO);
        var majority = new MajorityChecksum(at(5), null);
        assertEquals(majority, quorum.majorityChecksum(VOTERS, 0));
        assertEquals(List.of(), quorum.differingNodes(majority));
        assertFalse(quorum.agrees(A, majority));
        assertEquals(new MajorityChecksum(at(5), null), quorum.majorityChecksum(List.of(A, B), 0),
                "two voters differ");
        assertEquals(new MajorityChecksum(at(5), RIGHT), quorum.majorityChecksum(List.of(A), 0),
                "the checksum of a sole voter is correct");
    }

    /// A repaired voter can become the only one. Its checksum from before the repair must not count
    /// then.
    @Test
    void onlyMarkersAfterTheMembershipEntryCount() {
        report(A, 5, WRONG);
        report(B, 5, RIGHT);
        assertNull(quorum.majorityChecksum(List.of(A), 7));
        report(A, 7, WRONG);
        assertNull(quorum.majorityChecksum(List.of(A), 7),
                "the marker must be after the membership entry");
        report(A, 8, RIGHT);
        assertEquals(new MajorityChecksum(at(8), RIGHT), quorum.majorityChecksum(List.of(A), 7));
    }

    @Test
    void newestDecidedMarkerCounts() {
        report(A, 5, RIGHT);
        report(B, 5, RIGHT);
        report(A, 9, WRONG);
        assertEquals(new MajorityChecksum(at(5), RIGHT), quorum.majorityChecksum(VOTERS, 0));
        report(C, 9, WRONG);
        assertEquals(new MajorityChecksum(at(9), WRONG), quorum.majorityChecksum(VOTERS, 0));
    }

    @Test
    void onlyTheLatestMarkersAreRemembered() {
        for (int index = 1; index <= 3 * ChecksumQuorum.MARKERS_MAX; index++)
            report(A, index, RIGHT);
        assertFalse(quorum.hasReported(A, at(2 * ChecksumQuorum.MARKERS_MAX)));
        assertTrue(quorum.hasReported(A, at(2 * ChecksumQuorum.MARKERS_MAX + 1)));
        report(B, 1, RIGHT);
        assertFalse(quorum.hasReported(B, at(1)), "older than all remembered markers");
        quorum.clear();
        assertNull(quorum.majorityChecksum(VOTERS, 0));
    }
}
