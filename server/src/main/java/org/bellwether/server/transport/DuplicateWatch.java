package org.bellwether.server.transport;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// Notices that another process runs as this node, from a copy of its directory. The one that has been
/// running for longer continues, and the other stops.
///
/// Peers that hear from one process refuse the other, and say where the first one is. A node without
/// peers has nothing that sees both. So a process also probes the node's former addresses regularly.
final class DuplicateWatch {
    /// The refusal of a node that asks at its former address, and finds itself.
    static final String SAME_PROCESS = "this is the same process";
    private static final Duration PAUSE_MIN = Duration.ofSeconds(2);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    /// Part of the running time after which the process asks again.
    private static final int PAUSE_DIVISOR = 8;
    /// A process that is refused for this long stops, even if it cannot reach the other one.
    private static final Duration REFUSED_MAX = Duration.ofSeconds(10);
    private static final Duration REFUSAL_GAP_MAX = Duration.ofSeconds(2);
    private static final Pattern ELSEWHERE = Pattern
            .compile("node \\S+ is connected from (\\S+), and answers there");

    private final NettyTransport owner;
    private final long process = UUID.randomUUID().getMostSignificantBits();
    private final long startNanos = System.nanoTime();
    private final Set<Address> formerAddresses;
    private final Set<Address> asking = new HashSet<>();
    private final Map<NodeId, Refusals> refusals = new HashMap<>();

    /// Refusals by one peer without a longer gap.
    private record Refusals(long firstNanos, long lastNanos) {}

    DuplicateWatch(NettyTransport owner) {
        this.owner = owner;
        this.formerAddresses = new HashSet<>(owner.settings().formerAddresses());
    }

    void start() {
        askAtFormerAddresses();
    }

    private void askAtFormerAddresses() {
        if (owner.isClosed() || formerAddresses.isEmpty()) return;
        for (var address : formerAddresses)
            ask(address, false);
        long pause = Math.clamp(uptimeMillis() / PAUSE_DIVISOR, PAUSE_MIN.toMillis(),
                PAUSE_MAX.toMillis());
        var _ = owner.loop().schedule(this::askAtFormerAddresses, pause, TimeUnit.MILLISECONDS);
    }

    private long uptimeMillis() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    /// @param mustStop whether this process stops even if there is no answer
    private void ask(Address other, boolean mustStop) {
        if (!asking.add(other)) return;
        var self = owner.settings().self();
        var question = new Hello(Hello.PROTOCOL, Hello.FORMAT, self.cluster(), self.node(),
                new NodeId(new UUID(process, uptimeMillis())), owner.address());
        DuplicateProbe.start(() -> {
            var answer = DuplicateProbe.ask(other, question, owner.settings().tls());
            try {
                owner.loop().execute(() -> answered(other, answer, mustStop));
            } catch (RejectedExecutionException closed) {
                // The node has stopped.
            }
        });
    }

    private void answered(Address other, DuplicateProbe.Answer answer, boolean mustStop) {
        asking.remove(other);
        switch (answer.finding()) {
            case CONTINUES ->
                owner.duplicateFound(DuplicateProbe.describe(other, answer.about()));
            case STOPS -> owner.warn("Another process ran as this node at " + other
                    + ". It stops, because this process has been running for longer");
            // The address belongs to something else now.
            case NOT_THIS_NODE -> formerAddresses.remove(other);
            case NO_ANSWER -> {
                if (mustStop) owner.duplicateFound(other.toString());
            }
        }
    }

    /// Returns why a process is refused that claims to be this node.
    String refusalOf(Hello hello) {
        var self = owner.settings().self();
        // A running process sends its ID and uptime in `expectedNode`; a starting one sends this node's ID.
        var claim = hello.expectedNode().uuid();
        if (claim.getMostSignificantBits() == process) return SAME_PROCESS;
        boolean isOlder = !hello.expectedNode().equals(self.node())
                && claim.getLeastSignificantBits() > uptimeMillis();
        if (!isOlder) return DuplicateProbe.continues(self, owner.settings().processInfo());
        // The other process tells more about itself, for the operator of this one.
        ask(hello.returnAddress(), true);
        return DuplicateProbe.stops(self);
    }

    /// Returns why a process is refused if this node hears from another one with the same ID.
    static String refusalOf(NodeId peer, Address other) {
        return "node " + peer + " is connected from " + other + ", and answers there";
    }

    /// A peer has refused this process.
    void refused(NodeId by, String reason) {
        var other = addressOfOther(reason);
        if (other == null) return;
        long now = System.nanoTime();
        var before = refusals.get(by);
        long first = before == null || now - before.lastNanos() > REFUSAL_GAP_MAX.toNanos()
                ? now
                : before.firstNanos();
        refusals.put(by, new Refusals(first, now));
        if (now - first > REFUSED_MAX.toNanos())
            owner.duplicateFound(other.toString());
        else
            ask(other, false);
    }

    private static @Nullable Address addressOfOther(String reason) {
        var elsewhere = ELSEWHERE.matcher(reason);
        try {
            return elsewhere.matches() ? Address.parse(elsewhere.group(1)) : null;
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    void accepted(NodeId by) {
        refusals.remove(by);
    }
}
