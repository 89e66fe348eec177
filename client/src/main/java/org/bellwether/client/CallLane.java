package org.bellwether.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Outcome;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.bellwether.fields.RemoteRequest;
import org.jspecify.annotations.Nullable;

/// A queue of calls, and the requests that carry them. A call leaves at once if fewer than the
/// limit of requests are under way. Otherwise it waits, and shares the next request with the others
/// that have arrived meanwhile. Safe for several threads.
///
/// Each request under way has a virtual thread, its *sender*. An interrupt of that thread ends the
/// request and closes its connection.
final class CallLane {
    private static final int WAITING_MAX = 256 * 1024;
    private static final Duration PAUSE = Duration.ofMillis(20);
    /// After this time without a reply, the client probes all nodes.
    private static final long SUSPICIOUS_NANOS = Duration.ofMillis(200).toNanos();
    /// A request stays so long at a node that seems unhealthy. The time doubles with each move of a
    /// call, so that a large one gets through a slow network.
    private static final long STAY_NANOS = Duration.ofMillis(400).toNanos();
    /// After this time, which doubles too, a request ends even if its node answers probes. These use
    /// other connections, which a firewall may have spared, or a load balancer has given another node.
    private static final long SILENCE_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int DOUBLINGS_MAX = 7;
    /// A node answers a little after the timeout, and its outcome says more than the client knows.
    private static final long GRACE_NANOS = Duration.ofMillis(500).toNanos();
    private static final Outcome FULL = new Outcome.Overloaded(Outcome.Busy.FULL,
            WAITING_MAX + " calls are waiting in the client");
    private static final Outcome BEHIND_OTHERS = new Outcome.Overloaded(Outcome.Busy.FULL,
            "earlier calls of this client took longer than the timeout of this one");
    private static final Outcome CLOSED = new Outcome.Overloaded(Outcome.Busy.NOT_READY,
            "the client was closed");

    enum Purpose {
        WRITES,
        /// Writes that are large or wait for all voters, so that they can take any time.
        SLOW_WRITES, READS,
        /// Reads that wait for changes, so that a long silence is no sign of trouble.
        WATCHES;

        boolean writes() {
            return this == WRITES || this == SLOW_WRITES;
        }

        boolean isQuick() {
            return this == WRITES || this == READS;
        }
    }

    /// A request under way.
    private record Flight(KnownNodes.Target target, List<OpenCall> calls, List<RemoteCall> attempts,
            long beganNanos, Thread sender) {}

    private final KnownNodes nodes;
    private final NodeLine line;
    private final Purpose purpose;
    private final int callsMax;
    private final int flightsMax;
    /// Calls that need another attempt come first. So only a few writes hold a slot while they wait.
    private final Deque<OpenCall> waiting = new ArrayDeque<>();
    private final Map<Thread, Flight> flights = new HashMap<>();
    private int senders;
    private boolean refusesNewCalls;

    /// @param callsMax   in one request
    /// @param flightsMax requests at the same time
    CallLane(KnownNodes nodes, NodeLine line, Purpose purpose, int callsMax, int flightsMax) {
        this.nodes = nodes;
        this.line = line;
        this.purpose = purpose;
        this.callsMax = callsMax;
        this.flightsMax = flightsMax;
    }

    synchronized void add(OpenCall call) {
        if (refusesNewCalls) {
            call.future.completeExceptionally(new IllegalStateException("the client is closed"));
        } else if (waiting.size() >= WAITING_MAX) {
            call.giveUp(FULL);
        } else {
            waiting.addLast(call);
            startSenders();
        }
    }

    private void startSenders() {
        while (senders < flightsMax && waiting.size() > (senders - flights.size()) * callsMax) {
            senders++;
            Thread.ofVirtual().name("bellwether-sender").start(this::sendWaiting);
        }
    }

    // The senders.

    @SuppressWarnings("ThreadPriorityCheck") // The yield only makes requests larger.
    private void sendWaiting() {
        for (var flight = takeOff(); flight != null; flight = takeOff()) {
            boolean pauses = land(flight, exchange(flight));
            if (pauses) LockSupport.parkNanos(PAUSE.toNanos());
            // The callers that have just got their outcomes may join the next request.
            if (flight.calls.size() > 1) Thread.yield();
        }
    }

    /// Returns null if the sender ends, because no call waits or no node answers.
    private synchronized @Nullable Flight takeOff() {
        long now = System.nanoTime();
        var target = waiting.isEmpty() ? null : nodes.choose(purpose.writes(), now);
        var calls = new ArrayList<OpenCall>();
        var attempts = new ArrayList<RemoteCall>();
        long bytes = 0;
        while (target != null && !waiting.isEmpty() && mayJoin(waiting.getFirst(), calls, bytes)) {
            var call = waiting.removeFirst();
            var attempt = call.attempt(target,
                    (int) Math.ceilDiv(Math.max(0, call.deadlineNanos - now), 1_000_000));
            if (attempt == null) continue;
            calls.add(call);
            attempts.add(attempt);
            bytes += call.bytes();
        }
        if (target == null || calls.isEmpty()) {
            senders--;
            notifyAll();
            return null;
        }
        var flight = new Flight(target, calls, attempts, now, Thread.currentThread());
        flights.put(flight.sender, flight);
        startSenders();
        return flight;
    }

    private boolean mayJoin(OpenCall next, List<OpenCall> taken, long takenBytes) {
        return taken.isEmpty() || taken.size() < callsMax && !next.needsOwnRequest
                && !taken.getFirst().needsOwnRequest
                && takenBytes + next.bytes() <= RemoteRequest.SHARED_BYTES_MAX;
    }

    /// Returns an outcome for each call, also if there is no reply.
    private List<Outcome> exchange(Flight flight) {
        var node = flight.target.node();
        Outcome failure;
        try {
            var reply = line.perform(flight.target, flight.attempts);
            nodes.onReply(node, reply.node(), System.nanoTime());
            if (!purpose.writes() && reply.outcomes().stream().anyMatch(CallLane::isFull))
                nodes.onFull(node, System.nanoTime());
            return reply.outcomes();
        } catch (NodeFailure failed) {
            nodes.onFailure(node, failed, System.nanoTime());
            failure = failed.outcome();
        } catch (InterruptedException moved) {
            failure = new Outcome.Unknown(node.address + " did not answer in time");
            flight.calls.forEach(call -> call.moves++);
        }
        return Collections.nCopies(flight.calls.size(), failure);
    }

    private static boolean isFull(Outcome outcome) {
        return outcome instanceof Outcome.Overloaded it && it.cause() == Outcome.Busy.FULL;
    }

    /// Answers the calls, or takes them back. Returns whether the next request must wait a moment.
    private synchronized boolean land(Flight flight, List<Outcome> outcomes) {
        flights.remove(flight.sender);
        // An interrupt may have come after the reply.
        var _ = Thread.interrupted();
        long now = System.nanoTime();
        // The node leaves out the first outcome only for its own size.
        if (outcomes.getFirst().equals(RemoteReply.LEFT_OUT))
            flight.calls.getFirst().needsOwnRequest = true;
        boolean pauses = false;
        var again = new ArrayList<OpenCall>(0);
        for (int i = 0; i < outcomes.size(); i++) {
            var call = flight.calls.get(i);
            var next = call.isAnswered() ? OpenCall.Next.NOTHING : call.onOutcome(outcomes.get(i));
            if (next == OpenCall.Next.NOTHING) continue;
            pauses |= next == OpenCall.Next.ATTEMPT_AFTER_PAUSE;
            if (now - call.deadlineNanos < 0)
                again.add(call);
            else
                call.giveUp(Objects.requireNonNullElse(call.lastFailure, BEHIND_OTHERS));
        }
        again.reversed().forEach(waiting::addFirst);
        return pauses && !again.isEmpty();
    }

    // Time.

    /// Ends the calls whose time is over, and the requests that another node should get.
    synchronized void onTick() {
        long now = System.nanoTime();
        if (!waiting.isEmpty()) {
            var unavailable = nodes.whyUnavailable(now);
            waiting.removeIf(call -> giveUpIfOverdue(call, now,
                    unavailable != null
                            ? unavailable
                            : Objects.requireNonNullElse(call.lastFailure, BEHIND_OTHERS)));
            startSenders();
        }
        flights.values().forEach(flight -> check(flight, now));
    }

    private void check(Flight flight, long now) {
        var node = flight.target.node();
        long age = now - flight.beganNanos;
        if (age < SUSPICIOUS_NANOS) return;
        if (purpose == Purpose.WATCHES)
            nodes.keepProbing(node, now);
        else
            nodes.probeAllSoon(now);
        var silence = new Outcome.Overloaded(Outcome.Busy.NO_LEADER,
                node.address + " did not answer in time");
        boolean isWanted = false;
        for (var call : flight.calls)
            isWanted |= !call.isAnswered() && !giveUpIfOverdue(call, now, silence);
        if (!isWanted || shouldMove(flight, now)) flight.sender.interrupt();
    }

    /// A node without a leader keeps a write, because only that node can say that it has not run.
    private boolean shouldMove(Flight flight, long now) {
        var node = flight.target.node();
        long age = (now - flight.beganNanos) >> Math.min(flight.calls.getFirst().moves,
                DOUBLINGS_MAX);
        return age > STAY_NANOS && nodes.hasHealthierThan(node, now)
                || age > SILENCE_NANOS && purpose.isQuick() && !nodes.isStale(node, now);
    }

    private static boolean giveUpIfOverdue(OpenCall call, long now, Outcome why) {
        boolean isOverdue = now - call.deadlineNanos > GRACE_NANOS;
        if (isOverdue) call.giveUp(why);
        return isOverdue;
    }

    // The end.

    synchronized void refuseNewCalls() {
        refusesNewCalls = true;
    }

    synchronized void awaitIdle(long deadlineNanos) {
        try {
            while ((senders > 0 || !waiting.isEmpty()) && deadlineNanos - System.nanoTime() > 0)
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void abort() {
        for (var flight : flights.values()) {
            for (var call : flight.calls)
                if (!call.isAnswered()) call.giveUp(CLOSED);
            flight.sender.interrupt();
        }
        waiting.forEach(call -> call.giveUp(CLOSED));
        waiting.clear();
    }
}
