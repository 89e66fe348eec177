package org.bellwether.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Revision;
import org.bellwether.fields.NodeState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The choice of nodes, on virtual time.
class KnownNodesTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(0, 1));
    private static final ClusterId OTHER = new ClusterId(new UUID(0, 2));
    private static final long MILLI = 1_000_000;

    private final Map<String, FakeNode> cluster = new TreeMap<>();
    private final Map<KnownNode, Long> replyTimes = new LinkedHashMap<>();
    private KnownNodes nodes = connect("", "a");
    private long now;

    /// A node's answers to probes.
    private static final class FakeNode {
        ClusterId cluster = CLUSTER;
        boolean leads;
        long term = 1;
        long revision = 10;
        long staleMillis;
        String zone = "";
        boolean isStandby;
        long roundTripMillis;
        NodeFailure.@Nullable Kind failure;
        int probes;
    }

    KnownNodesTest() {
        for (var name : List.of("a", "b", "c"))
            cluster.put(name, new FakeNode());
        node("b").leads = true;
    }

    private static KnownNodes connect(String zone, String given) {
        return new KnownNodes(List.of(new Address(given, 1)), zone, new SplittableRandom(1));
    }

    private FakeNode node(String name) {
        return Objects.requireNonNull(cluster.get(name));
    }

    private void pass(long millis) {
        for (long end = now + millis * MILLI; now < end; now += MILLI) {
            for (var probe : nodes.beginProbes(now)) {
                var asked = cluster.get(probe.node().address.host());
                if (asked != null) asked.probes++;
                replyTimes.put(probe.node(),
                        now + (asked == null ? 0 : asked.roundTripMillis * MILLI));
            }
            replyTimes.entrySet().removeIf(each -> each.getValue() <= now && answer(each.getKey()));
        }
    }

    private boolean answer(KnownNode known) {
        var it = cluster.get(known.address.host());
        var failure = it == null ? NodeFailure.Kind.UNAVAILABLE : it.failure;
        if (it == null || failure != null) {
            nodes.onProbeFailed(known,
                    new NodeFailure(Objects.requireNonNull(failure), known.address, "fails"));
            return true;
        }
        var members = cluster.keySet().stream().map(name -> new Address(name, 1)).toList();
        nodes.onProbed(known, URI.create("http://" + known.address),
                new NodeState(it.cluster, it.leads, it.term, new Revision(it.revision),
                        it.staleMillis, 0, it.zone, it.isStandby, members),
                now);
        return true;
    }

    private KnownNodes.Target target(boolean isWrite) {
        return Objects.requireNonNull(nodes.choose(isWrite, now));
    }

    private String writer() {
        return target(true).node().address.host();
    }

    private String reader() {
        return target(false).node().address.host();
    }

    @Test
    void oneAddressLeadsToTheLeader_andReadsSpareIt() {
        pass(1_000);
        assertEquals("b", writer());
        assertNotEquals("b", reader());
    }

    @Test
    void readsStayInTheirZoneUntilItsNodeIsStale() {
        nodes = connect("east", "a");
        node("c").zone = "east";
        node("c").roundTripMillis = 5;
        pass(1_000);
        assertEquals("c", reader());
        node("c").staleMillis = 3_000;
        pass(11_000);
        assertEquals("a", reader());
    }

    @Test
    void readsGoToTheNearestNode_butToAStandbyOnlyIfNoOtherIsHealthy() {
        node("a").roundTripMillis = 20;
        node("b").roundTripMillis = 4;
        node("c").isStandby = true;
        pass(1_000);
        assertEquals("b", reader());
        node("a").staleMillis = NodeState.NOT_READY;
        node("b").failure = NodeFailure.Kind.UNAVAILABLE;
        pass(11_000);
        assertEquals("c", reader());
    }

    @Test
    void readsAvoidAFullNodeForAMoment() {
        pass(1_000);
        var nearest = reader();
        nodes.onFull(target(false).node(), now);
        assertNotEquals(nearest, reader());
        pass(1_000);
        assertEquals(nearest, reader());
    }

    @Test
    void aHungLeaderLosesItsCallsWithinASecond() {
        pass(1_000);
        var hung = target(true).node();
        node("b").roundTripMillis = 60_000;
        nodes.probeAllSoon(now);
        pass(300);
        assertFalse(nodes.hasHealthierThan(hung, now));
        pass(300);
        assertTrue(nodes.hasHealthierThan(hung, now));
        assertNotEquals("b", writer());
    }

    @Test
    void callsStayIfAllNodesAreSlow() {
        pass(1_000);
        var leader = target(true).node();
        cluster.values().forEach(each -> each.roundTripMillis = 3_000);
        nodes.probeAllSoon(now);
        pass(2_000);
        assertFalse(nodes.hasHealthierThan(leader, now));
        assertEquals("b", writer());
    }

    @Test
    void aLeaderOfAnOldTermGetsNoWrites() {
        pass(1_000);
        node("c").leads = true;
        node("c").term = 2;
        pass(11_000);
        assertEquals("c", writer());
    }

    @Test
    void theClientFollowsTheReplacementOfEveryNode() {
        for (var name : List.of("a", "b", "c")) {
            cluster.put(name + "2", new FakeNode());
            pass(11_000);
            cluster.remove(name);
        }
        node("c2").leads = true;
        pass(11_000);
        assertEquals("c2", writer());
        cluster.values().forEach(each -> each.failure = NodeFailure.Kind.UNAVAILABLE);
        pass(11_000);
        assertFalse(String.valueOf(nodes.whyUnavailable(now)).contains("b:1"));
    }

    @Test
    void theFirstNodeThatLeavesLeadsToTheNewMembers() {
        pass(1_000);
        var left = target(false).node();
        cluster.put("d", new FakeNode());
        cluster.remove(left.address.host());
        nodes.onFailure(left, new NodeFailure(NodeFailure.Kind.NO_REPLY, left.address, "fails"),
                now);
        pass(100);
        cluster.keySet().retainAll(List.of("d"));
        pass(11_000);
        assertEquals("d", writer());
    }

    @Test
    void aRemovedNodeKeepsNoCalls() {
        pass(1_000);
        var removed = target(true).node();
        cluster.remove("b");
        answer(target(false).node());
        assertTrue(nodes.hasHealthierThan(removed, now));
    }

    @Test
    void anotherClusterAtAGivenAddressGetsNoCallsWhileTheOwnOneAnswers() {
        pass(1_000);
        node("a").cluster = OTHER;
        node("a").leads = true;
        node("a").term = 9;
        pass(11_000);
        assertEquals("b", writer());
        assertEquals("c", reader());
    }

    @Test
    void theClientFollowsARestoredCluster_butNoEmptyOne() {
        pass(1_000);
        cluster.values().forEach(each -> each.cluster = OTHER);
        cluster.values().forEach(each -> each.revision = 0);
        pass(21_000);
        assertNull(nodes.choose(true, now));
        assertTrue(String.valueOf(nodes.whyUnavailable(now)).contains("another cluster"));
        cluster.values().forEach(each -> each.revision = 1_000_000);
        pass(11_000);
        assertEquals(OTHER, target(true).cluster());
    }

    @Test
    void nodesWithANewCaAreTriedAgainSoon() {
        cluster.values().forEach(each -> each.failure = NodeFailure.Kind.MISMATCH);
        pass(1);
        cluster.values().forEach(each -> each.failure = null);
        pass(300);
        assertEquals("b", writer());
    }

    @Test
    void aWrongPasswordIsRefused_andTriedRarely() {
        node("a").failure = NodeFailure.Kind.LOGIN_REFUSED;
        for (int i = 0; i < 100; i++) {
            nodes.probeAllSoon(now);
            pass(100);
        }
        assertEquals(5, node("a").probes);
        assertEquals(new Outcome.Refused(new Refusal.Forbidden("a:1 fails")),
                nodes.whyUnavailable(now));
    }
}
