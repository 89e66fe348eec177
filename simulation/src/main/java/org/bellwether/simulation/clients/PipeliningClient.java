package org.bellwether.simulation.clients;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NoSuchElementException;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.node.Node;
import org.bellwether.node.requests.SentForward;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.simulation.clients.PipelineHistory.Effect;
import org.bellwether.simulation.clients.PipelineRequests.Request;
import org.bellwether.simulation.cluster.PortSettings;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.sockets.TcpStream;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// One of the [MixedPipelines], with keys of its own. It sends bursts of requests to one node. At
/// times it reads slowly, gives up and reconnects, or closes its sending side early.
final class PipeliningClient {

    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(10);
    /// Shorter than a failover, so that outcomes become unknown.
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(250);
    /// Shorter than an election timeout, so that a leader fails a write and stays the leader.
    private static final Duration SHORTEST_TIMEOUT = Duration.ofMillis(60);
    private static final int BURST_MAX = 8;
    private static final int UNANSWERED_MAX = 24;
    private static final int REQUESTS_MAX = 80;

    private final World world;
    private final Chance chance;
    private final SimulatedNode host;
    private final int process;
    private final String name;
    private final PortSettings port;
    private final Style style;
    /// Whether the client has a timeout of its own, after which it closes the connection.
    private final boolean givesUp;
    private final PipelineHistory history = new PipelineHistory(this::violated);
    private final PipelineRequests requests;
    private final Deque<Sent> unanswered = new ArrayDeque<>();
    private WireClient connection;
    private int database;
    private boolean hasSentAll;
    private long lastReplyNanos;
    private boolean isClosed;
    /// Whether the stored data may have a hole, because a write or the connection has failed.
    private boolean needsCheck;
    /// Whether further requests may fail at once, behind one that has.
    private boolean hasSeenFailure;

    private enum Style {
        MIXED,
        /// The writes travel side by side, without a sequence.
        ONLY_WRITES,
        /// The client waits for each reply, so its connection survives a failed write.
        ONE_BY_ONE
    }

    /// @param nanos        by the node's clock
    /// @param replacements see [SimulatedNode#tableReplacements]
    private record Sent(Request request, long nanos, long replacements) {}

    PipeliningClient(World world, Chance chance, SimulatedNode host, boolean hasShortPatience) {
        this.world = world;
        this.chance = chance;
        this.host = host;
        this.process = host.starts();
        this.name = "mixed:" + Long.toHexString(chance.number());
        var timeout = switch (hasShortPatience ? 0 : chance.below(4)) {
            case 0 -> SHORTEST_TIMEOUT;
            case 1 -> SHORT_TIMEOUT;
            default -> LONG_TIMEOUT;
        };
        this.port = new PortSettings(timeout, chance.percent(30));
        this.style = switch (chance.below(10)) {
            case 0 -> Style.ONE_BY_ONE;
            case 1, 2, 3, 4 -> Style.ONLY_WRITES;
            default -> Style.MIXED;
        };
        this.givesUp = chance.percent(25);
        this.requests = new PipelineRequests(name, chance, history);
        this.connection = connect();
    }

    private WireClient connect() {
        var next = new WireClient(world, chance, host, port);
        next.onClosed(this::onClosed);
        database = 0;
        return next;
    }

    boolean isClosed() {
        return isClosed;
    }

    void sendBurst() {
        if (history.size() >= (style == Style.ONE_BY_ONE ? BURST_MAX : REQUESTS_MAX)) finish();
        if (hasSentAll || connection.isClosed() || unanswered.size() >= UNANSWERED_MAX) return;
        if (style == Style.ONE_BY_ONE) {
            if (unanswered.isEmpty()) send(requests.next());
        } else {
            for (int i = chance.between(1, BURST_MAX); i > 0; i--)
                send(style == Style.MIXED ? requests.next() : requests.nextWrite());
        }
        if (chance.percent(4)) {
            world.counts().count(FaultCounts.Kind.SLOW_READERS);
            connection.pauseReading(chance.untilNext(100 * World.MILLI));
        }
        if (givesUp) giveUpAfter(chance.untilNext(40 * World.MILLI));
    }

    /// Reads all keys, and closes after the last reply.
    void finish() {
        if (hasSentAll) return;
        hasSentAll = true;
        if (connection.isClosed()) return;
        send(requests.finalReads());
        if (chance.percent(30)) {
            world.counts().count(FaultCounts.Kind.HALF_CLOSES);
            connection.halfClose();
        }
    }

    private void send(List<Request> next) {
        for (var request : next) {
            var commands = new ArrayList<>(request.commands());
            if (request.database() != database) commands.addFirst("SELECT " + request.database());
            database = request.database();
            var last = commands.removeLast();
            commands.forEach(command -> connection.send(command, reply -> {
                if (reply.type() != '+') violated(command + " got " + reply);
            }));
            connection.send(last, this::onReply);
            unanswered.addLast(new Sent(request, host.nanoTime(), host.tableReplacements()));
        }
    }

    private void giveUpAfter(long nanos) {
        int sent = history.size() + unanswered.size();
        world.after(nanos, () -> {
            if (history.size() >= sent) return;
            world.counts().count(FaultCounts.Kind.CLIENT_TIMEOUTS);
            if (chance.percent(30))
                connection.reset();
            else
                connection.close();
        });
    }

    long lastReplyNanos() {
        return lastReplyNanos;
    }

    private void onReply(WireReply reply) {
        lastReplyNanos = world.now();
        var sent = unanswered.removeFirst();
        var request = sent.request;
        if (reply.isFailure()) {
            onFailure(sent, reply);
        } else if (reply.isError("OOM")) {
            history.add(request, Effect.NONE, () -> false);
        } else if (reply.isError()) {
            violated(request.commands() + " was refused: " + reply);
        } else {
            check(request, reply);
            history.add(request, Effect.APPLIED, this::failuresHalt);
        }
        if (hasSentAll && unanswered.isEmpty()) connection.close();
    }

    private void check(Request request, WireReply reply) {
        try {
            request.check().accept(reply);
        } catch (NumberFormatException | IndexOutOfBoundsException | NoSuchElementException _) {
            violated(request.commands() + " got the reply of another command: " + reply);
        }
    }

    private void onFailure(Sent sent, WireReply error) {
        if (error.isError("UNKNOWN", "CLUSTERDOWN") && !mayNoticeFailover(sent, error))
            violated(sent.request.commands() + " noticed a failover: " + error);
        hasSeenFailure = true;
        history.add(sent.request, error.isError("UNKNOWN") ? Effect.UNKNOWN : Effect.NONE,
                this::failuresHalt);
        if (!sent.request.writes()) return;
        needsCheck = true;
        if (connection.wasFollowed()) {
            world.counts().count(FaultCounts.Kind.PIPELINES_ENDED);
        } else {
            world.counts().count(FaultCounts.Kind.PIPELINES_RESUMED);
            history.beginPipeline();
        }
    }

    private boolean mayNoticeFailover(Sent sent, WireReply error) {
        // A full log has no space for the receipts of refused writes.
        return hasSeenFailure || !port.timeout().equals(LONG_TIMEOUT) || !hasSameProcess()
                || host.nanoTime() - sent.nanos >= LONG_TIMEOUT.toNanos()
                || host.tableReplacements() != sent.replacements
                || (error.text().equals(OutcomeErrors.of(SentForward.OVERTAKEN))
                        && world.counts().get(FaultCounts.Kind.REFUSED_FOR_SPACE) > 0);
    }

    private boolean hasSameProcess() {
        return host.starts() == process && !host.isClosed();
    }

    /// A refusal for lack of space halts nothing, and has no receipt. If its reply is lost, it
    /// looks like a failure of the cluster.
    private boolean failuresHalt() {
        return world.counts().get(FaultCounts.Kind.FULL_DISKS) == 0;
    }

    private void onClosed() {
        needsCheck |= !unanswered.isEmpty();
        while (!unanswered.isEmpty())
            history.add(unanswered.removeFirst().request, Effect.UNKNOWN, this::failuresHalt);
        // By then the node has the end of this connection.
        world.after(2 * TcpStream.DELAY_MAX, this::reconnect);
    }

    /// The abandoned writes must not run after those of the new connection. Only a write that has
    /// timed out on its node may do that.
    private void reconnect() {
        if (hasSentAll || hasSeenFailure || !hasSameProcess()
                || !port.timeout().equals(LONG_TIMEOUT)) {
            end();
            return;
        }
        world.counts().count(FaultCounts.Kind.RECONNECTS);
        history.beginPipeline();
        connection = connect();
        sendBurst();
    }

    /// Deletes the keys unless they need a check, so that snapshots stay small.
    private void end() {
        isClosed = true;
        if (needsCheck) return;
        for (var deletion : requests.deletions()) {
            host.onLoop(node -> node.store().write(deletion, SHORT_TIMEOUT, _ -> {
            }));
        }
    }

    /// Reads two of the keys as another client, on the loop of that client's node.
    void observeFrom(Node other) {
        int answered = history.size();
        other.store().read(requests.readOfPair(), Consistency.LINEARIZABLE, port.timeout(),
                outcome -> {
                    if (!isClosed && outcome instanceof Outcome.Applied applied)
                        history.observe(PipelineRequests.pairIn(applied.result()), answered);
                });
    }

    boolean needsCheck() {
        return needsCheck;
    }

    /// Tries to read the keys of the closed connection, on the loop of any node.
    void checkStoredData(Node other) {
        other.store().write(requests.readOfPersistentKeys(), LONG_TIMEOUT, outcome -> {
            if (!needsCheck || !(outcome instanceof Outcome.Applied applied)) return;
            needsCheck = false;
            world.counts().count(FaultCounts.Kind.PIPELINES_CHECKED);
            history.checkStored(PipelineRequests.persistentValuesIn(applied.result()));
        });
    }

    private void violated(String what) {
        world.violated("in the pipeline " + name + " to n" + (host.index() + 1) + ", " + what);
    }
}
