package org.bellwether.transport;

import static org.bellwether.transport.TestPeer.LIMITS;
import static org.bellwether.transport.TestPeer.id;
import static org.bellwether.transport.TestPeer.say;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.node.loop.ThreadLoop;
import org.bellwether.raft.Message;
import org.junit.jupiter.api.Test;

/// Checks the contract with a thread for each node, and exact orders of events with one for all.
class MemoryNetworkTest extends TransportContract {
    private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
    private final MemoryNetwork network = new MemoryNetwork(LIMITS);
    private final List<Member> members = List.of(member(1), member(2), member(3));

    @Override
    protected TestPeer start(int number) {
        return new ThreadPeer(number);
    }

    @Test
    void nodesAreConnectedIfOneNamesTheOther() {
        var a = new Place(1);
        var b = new Place(2);
        run();
        assertEquals(List.of(), a.seen);
        a.transport.connect(members, List.of());
        run();
        assertEquals(List.of("connected 1"), b.seen, "whose list is older is linked to as well");
        b.transport.connect(members, List.of());
        run();
        assertEquals(List.of("connected 2"), a.seen);
        assertEquals(List.of("connected 1"), b.seen);
    }

    @Test
    void messagesArriveInOrderAfterAFlush() {
        var a = connected(1);
        var b = connected(2);
        run();
        b.seen.clear();
        for (int i = 0; i < 100; i++)
            a.send(2, i);
        run();
        assertEquals(List.of(), b.seen);
        a.transport.flush();
        run();
        assertEquals(100, b.seen.size());
        for (int i = 0; i < 100; i++)
            assertEquals("1 says " + i, b.seen.get(i));
    }

    @Test
    void messageWithoutAConnectionIsDropped() {
        var a = connected(1);
        a.send(2, 1);
        a.transport.flush();
        var b = connected(2);
        run();
        assertEquals(List.of("connected 1"), b.seen);
    }

    @Test
    void closedNodeIsDisconnected_andCanBeStartedAgain() {
        var a = connected(1);
        var b = connected(2);
        run();
        b.transport.close();
        run();
        assertEquals(Set.of("connected 2", "disconnected 2", "undelivered 2"), Set.copyOf(a.seen));
        assertEquals(List.of("connected 1"), b.seen, "nothing is told after close");
        var again = connected(2);
        run();
        assertEquals("connected 2", a.seen.getLast());
        a.send(2, 7);
        a.transport.flush();
        run();
        assertEquals(List.of("connected 1", "1 says 7"), again.seen);
    }

    @Test
    void flushedMessagesArriveAfterAClose() {
        var a = connected(1);
        var b = connected(2);
        run();
        a.send(2, 1);
        a.transport.flush();
        a.transport.close();
        run();
        b.seen.remove("undelivered 1");
        assertEquals(List.of("connected 1", "1 says 1", "disconnected 1"), b.seen);
    }

    @Test
    void removedNodeIsNotified() {
        var a = connected(1);
        var b = connected(2);
        run();
        a.transport.connect(List.of(member(1)), List.of(id(2)));
        run();
        assertTrue(b.seen.contains("expelled by 1"), b.seen.toString());
        assertFalse(a.seen.contains("expelled by 2"), a.seen.toString());
    }

    @Test
    void connectionToAnUnnamedPeerIsClosed() {
        var a = connected(1);
        var b = connected(2);
        run();
        a.transport.connect(List.of(member(1), member(3)), List.of());
        run();
        // One node still names the other, because its membership may be newer.
        assertEquals(Set.of("connected 2"), Set.copyOf(a.seen));
        b.transport.connect(List.of(member(2), member(3)), List.of());
        run();
        assertEquals(Set.of("connected 2", "disconnected 2", "undelivered 2"), Set.copyOf(a.seen));
        assertEquals(Set.of("connected 1", "disconnected 1", "undelivered 1"), Set.copyOf(b.seen));
        a.send(2, 1);
        a.transport.flush();
        run();
        assertEquals("undelivered 1", b.seen.getLast());
    }

    @Test
    void slowReceiverIsDisconnectedAtTheLimit_andReconnectedWhenItReads() {
        var a = connected(1);
        var b = connected(2);
        run();
        byte[] big = new byte[60 * 1024];
        var forward = new PeerMessage.Forward(1, Addressee.leaderOf(1), 1000, Ack.QUORUM,
                List.of(big));
        for (int i = 0; i < 10; i++) {
            a.transport.send(id(2), forward);
            a.transport.flush();
        }
        run();
        assertTrue(a.seen.contains("undelivered 2"), a.seen::toString);
        int received = (int) b.seen.stream().filter("1 forwards"::equals).count();
        assertEquals(LIMITS.peerBufferBytesMax() / (60 * 1024), received);
        assertTrue(b.seen.indexOf("disconnected 1") < b.seen.lastIndexOf("connected 1"));
        a.send(2, 9);
        a.transport.flush();
        run();
        assertEquals("1 says 9", b.seen.getLast());
    }

    @Test
    void publishedMessagesAreDroppedBeforeTheConnectionIsClosed() {
        var a = connected(1);
        var b = connected(2);
        run();
        var published = new PeerMessage.Published(new byte[10], new byte[10_000]);
        for (int i = 0; i < 100; i++) {
            a.transport.send(id(2), published);
            a.transport.flush();
        }
        a.send(2, 7);
        a.transport.flush();
        run();
        assertFalse(a.seen.contains("undelivered 2"), a.seen::toString);
        assertEquals("1 says 7", b.seen.getLast());
    }

    @Test
    void frameOverTheLimitClosesTheConnection() {
        var a = connected(1);
        var b = connected(2);
        run();
        a.transport.send(id(2), new PeerMessage.Forward(1, Addressee.leaderOf(1), 1000, Ack.QUORUM,
                List.of(new byte[LIMITS.frameBytesMax()])));
        a.transport.flush();
        run();
        assertTrue(a.seen.contains("undelivered 2"), a.seen::toString);
        assertFalse(b.seen.contains("1 forwards"), b.seen::toString);
    }

    @Test
    void nodeCanBeStartedOnlyOnce() {
        connected(1);
        assertThrows(IllegalStateException.class, () -> new Place(1));
    }

    @Test
    void orderIsKeptAcrossThreads() throws InterruptedException {
        int count = 2000;
        try (var one = Executors.newSingleThreadExecutor();
                var two = Executors.newSingleThreadExecutor()) {
            var received = new ArrayList<Long>();
            var done = new CountDownLatch(1);
            var sender = network.transport(id(1), one);
            var receiver = network.transport(id(2), two);
            two.execute(() -> {
                receiver.start(new Ear() {
                    @Override
                    public void received(NodeId from, PeerMessage message) {
                        received.add(number(message));
                        if (received.size() == count) done.countDown();
                    }

                    // Runs before the sender is notified of its connection, so each event loop gets a turn in
                    // between.
                    @Override
                    public void connected(NodeId peer) {
                        two.execute(() -> one.execute(() -> sendAll(sender, one, count)));
                    }
                });
                receiver.connect(members, List.of());
            });
            one.execute(() -> {
                sender.start(new Ear());
                sender.connect(members, List.of());
            });
            assertTrue(done.await(60, TimeUnit.SECONDS));
            for (int i = 0; i < count; i++)
                assertEquals(i, received.get(i));
        }
    }

    private static void sendAll(Transport sender, Executor loop, int count) {
        for (int i = 0; i < count; i++) {
            int number = i;
            loop.execute(() -> {
                sender.send(id(2), say(number));
                sender.flush();
            });
        }
    }

    private void run() {
        for (var task = loop.poll(); task != null; task = loop.poll())
            task.run();
    }

    private Place connected(int number) {
        var place = new Place(number);
        place.transport.connect(members, List.of());
        return place;
    }

    private static Member member(int number) {
        var nowhere = new Address("127.0.0.1", 0);
        return new Member(id(number), "n" + number, true, nowhere, nowhere);
    }

    private static long number(PeerMessage message) {
        return message instanceof PeerMessage.Consensus(Message.ReadRequest(long _, long ticket))
                ? ticket
                : -1;
    }

    private static class Ear implements Transport.Receiver {
        final List<String> seen = new ArrayList<>();

        @Override
        public void received(NodeId from, PeerMessage message) {
            seen.add(from.uuid().getLeastSignificantBits() + (message instanceof PeerMessage.Forward
                    ? " forwards"
                    : " says " + number(message)));
        }

        @Override
        public void connected(NodeId peer) {
            seen.add("connected " + peer.uuid().getLeastSignificantBits());
        }

        @Override
        public void disconnected(NodeId peer) {
            seen.add("disconnected " + peer.uuid().getLeastSignificantBits());
        }

        @Override
        public void removedFromCluster(NodeId by) {
            seen.add("expelled by " + by.uuid().getLeastSignificantBits());
        }

        @Override
        public void clusterReplaced(ClusterId successor) {
            throw new AssertionError("the network in memory has one cluster");
        }

        @Override
        public void duplicateFound(String where) {
            seen.add("duplicate at " + where);
        }

        @Override
        public void outgoingClosed(NodeId peer) {
            seen.add("undelivered " + peer.uuid().getLeastSignificantBits());
        }
    }

    private final class ThreadPeer extends TestPeer {
        private final ThreadLoop thread = new ThreadLoop("peer");
        private final Transport transport = network.transport(id, thread);

        ThreadPeer(int number) {
            super(id(number));
            onLoop(() -> transport.start(this));
        }

        @Override
        public Transport transport() {
            return transport;
        }

        @Override
        public Address address() {
            return new Address("127.0.0.1", 0);
        }

        @Override
        public void onLoop(Runnable task) {
            CompletableFuture.runAsync(task, thread).join();
        }

        @Override
        public void close() {
            onLoop(transport::close);
            thread.close();
        }
    }

    private final class Place extends Ear {
        final Transport transport;

        Place(int number) {
            transport = network.transport(id(number), loop::add);
            transport.start(this);
        }

        void send(int to, int number) {
            transport.send(id(to), say(number));
        }
    }
}
