package org.bellwether.transport;

import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Message;

/// A started [Transport] on an event loop. Records its events in order.
public abstract class TestPeer implements Transport.Receiver, AutoCloseable {
    public static final Duration HANG = Duration.ofSeconds(60);
    /// Small enough to reach every limit quickly.
    public static final Limits LIMITS = new Limits(1024, 2048, 16, 4096, 60_000, 100, 4096, 100,
            100, 8192, 16_384, 16_384, 1024, 8, 128 * 1024, 256 * 1024, 8, 8, 4096, 8);

    public final NodeId id;
    /// Runs on the event loop, after a message is recorded.
    volatile Consumer<PeerMessage> onReceived = _ -> {};
    private final List<String> seen = new ArrayList<>();

    protected TestPeer(NodeId id) {
        this.id = id;
    }

    public abstract Transport transport();

    /// Returns where other nodes reach this one.
    public abstract Address address();

    /// Runs a task on the event loop, and waits for it.
    public abstract void onLoop(Runnable task);

    @Override
    public abstract void close();

    public static NodeId id(int number) {
        return new NodeId(new UUID(0, number));
    }

    public static PeerMessage say(long number) {
        return new PeerMessage.Consensus(new Message.ReadRequest(1, number));
    }

    public Member member() {
        return member(id, address());
    }

    public static Member member(NodeId id, Address address) {
        return new Member(id, "n" + id.uuid().getLeastSignificantBits(), true, address, address);
    }

    public void connect(Member... members) {
        onLoop(() -> transport().connect(List.of(members), List.of()));
    }

    /// Not linked to this node any more, because it was removed from the cluster.
    public void expel(NodeId removed, Member... rest) {
        onLoop(() -> transport().connect(List.of(rest), List.of(removed)));
    }

    public void connect(TestPeer... nodes) {
        connect(Arrays.stream(nodes).map(TestPeer::member).toArray(Member[]::new));
    }

    public void send(NodeId to, PeerMessage message) {
        onLoop(() -> {
            transport().send(to, message);
            transport().flush();
        });
    }

    /// Sends messages until the other node receives one, which shows that the link is up.
    public void untilLinkedTo(TestPeer other) {
        String heard = number(id) + " says -1";
        long deadline = System.nanoTime() + HANG.toNanos();
        do {
            if (System.nanoTime() > deadline) fail("no link: " + seen() + " / " + other.seen());
            send(other.id, say(-1));
        } while (!other.sees(events -> events.contains(heard), Duration.ofMillis(5)));
    }

    public synchronized List<String> seen() {
        return List.copyOf(seen);
    }

    public synchronized long count(String event) {
        return seen.stream().filter(event::equals).count();
    }

    public synchronized void forget() {
        seen.clear();
    }

    public void await(String event) {
        await(events -> events.contains(event), event);
    }

    public void await(Predicate<List<String>> holds, String what) {
        if (!sees(holds, HANG)) fail("waited for '" + what + "' and saw " + seen());
    }

    public synchronized boolean sees(Predicate<List<String>> holds, Duration within) {
        long deadline = System.nanoTime() + within.toNanos();
        while (!holds.test(seen)) {
            long left = deadline - System.nanoTime();
            if (left <= 0) return false;
            try {
                wait(left / 1_000_000 + 1);
            } catch (InterruptedException stopped) {
                fail(stopped);
            }
        }
        return true;
    }

    protected synchronized void note(String event) {
        seen.add(event);
        notifyAll();
    }

    private static long number(NodeId node) {
        return node.uuid().getLeastSignificantBits();
    }

    @Override
    public void received(NodeId from, PeerMessage message) {
        note(number(from) + " says " + switch (message) {
            case PeerMessage.Consensus(Message.ReadRequest(long _, long ticket)) -> ticket;
            case PeerMessage.Forward forward -> forward.commands().getFirst().length + " bytes";
            default -> message;
        });
        onReceived.accept(message);
    }

    @Override
    public void connected(NodeId peer) {
        note("connected " + number(peer));
    }

    @Override
    public void disconnected(NodeId peer) {
        note("disconnected " + number(peer));
    }

    @Override
    public void removedFromCluster(NodeId by) {
        note("expelled by " + number(by));
    }

    @Override
    public void clusterReplaced(ClusterId successor) {
        note("replaced by " + successor);
    }

    @Override
    public void duplicateFound(String where) {
        note("duplicate at " + where);
    }

    @Override
    public void outgoingClosed(NodeId peer) {
        note("undelivered " + number(peer));
    }
}
