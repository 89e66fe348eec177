package org.bellwether.simulation.clients;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.bellwether.api.Ack;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Clients that send writes without waiting for the answers, over one connection after the other.
/// Each connection appends numbers to its own key. At the end of a run, the value shows which
/// writes took effect, and in which order.
public final class Pipelines {
    private static final Duration TIMEOUT = Duration.ofMillis(800);
    private static final long PAUSE = 20 * World.MILLI;
    private static final int BURST_MAX = 3;
    private static final int WRITES_MAX = 60;

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private final List<Connection> connections = new ArrayList<>();
    private boolean stopped;
    private boolean judged;

    private enum Fate {
        OPEN, DONE, NOT_DONE
    }

    private static final class Connection {
        final SimulatedNode node;
        final Bytes key;
        final List<Fate> fates = new ArrayList<>();
        int unanswered;
        boolean closed;

        Connection(SimulatedNode node, Bytes key) {
            this.node = node;
            this.key = key;
        }
    }

    public Pipelines(World world, Chance chance, List<SimulatedNode> nodes) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
    }

    public void start() {
        world.after(chance.untilNext(PAUSE), this::connect);
    }

    public void stop() {
        stopped = true;
    }

    public boolean isIdle() {
        return connections.stream().allMatch(it -> it.closed || it.unanswered == 0);
    }

    private void connect() {
        if (stopped) return;
        var node = nodes.get(chance.below(nodes.size()));
        if (!node.isReady()) {
            start();
            return;
        }
        var connection = new Connection(node, Bytes.utf8("pipeline " + connections.size()));
        connections.add(connection);
        node.onDeath(() -> connection.closed = true);
        send(connection);
    }

    private void send(Connection connection) {
        if (stopped) return;
        if (connection.closed || connection.fates.size() >= WRITES_MAX) {
            connect();
            return;
        }
        int burst = chance.between(1, BURST_MAX);
        for (int i = 0; i < burst; i++)
            write(connection, chance.percent(10) ? Ack.ALL : Ack.QUORUM);
        world.after(chance.untilNext(PAUSE), () -> send(connection));
    }

    private void write(Connection connection, Ack ack) {
        int number = connection.fates.size();
        connection.fates.add(Fate.OPEN);
        connection.unanswered++;
        var append = new Command.Edit(connection.key,
                new Amendment.Append(Bytes.utf8(number + " ")));
        connection.node.onLoop(node -> node.store().write(append, ack, TIMEOUT, outcome -> {
            connection.unanswered--;
            world.note(connection.node.index(), "answers " + connection.key, outcome, number);
            connection.fates.set(number, switch (outcome) {
                case Outcome.Applied _, Outcome.Accepted _ -> Fate.DONE;
                case Outcome.Unknown _ -> Fate.OPEN;
                case Outcome.Refused _, Outcome.NotLeader _, Outcome.Overloaded _ -> Fate.NOT_DONE;
            });
        }));
    }

    // The check at the end.

    /// Reads all values through any node, until a read succeeds.
    public void judge() {
        var ready = nodes.stream().filter(SimulatedNode::isReady).toList();
        if (judged || connections.isEmpty()) {
            judged = true;
        } else if (ready.isEmpty()) {
            world.after(PAUSE, this::judge);
        } else {
            var all = new Read.GetMany(connections.stream().map(it -> it.key).toList());
            ready.get(chance.below(ready.size())).onLoop(node -> node.store().read(all,
                    Consistency.LINEARIZABLE, TIMEOUT, this::judge));
        }
    }

    public boolean isJudged() {
        return judged;
    }

    private void judge(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied applied)
                || !(applied.result() instanceof Result.Batch(var results))) {
            world.after(PAUSE, this::judge);
            return;
        }
        judged = true;
        for (int i = 0; i < results.size(); i++)
            judge(connections.get(i), results.get(i));
    }

    private void judge(Connection connection, Result result) {
        var numbers = result instanceof Result.Found(var value)
                ? Arrays.stream(new String(value.value().array(), US_ASCII).split(" "))
                        .map(Integer::valueOf).toList()
                : List.<Integer>of();
        for (int i = 1; i < numbers.size(); i++) {
            if (numbers.get(i) <= numbers.get(i - 1)) {
                violated(connection, "took effect in another order than they were sent", numbers);
                return;
            }
        }
        for (int number = 0; number < connection.fates.size(); number++) {
            var fate = connection.fates.get(number);
            boolean isThere = Collections.binarySearch(numbers, number) >= 0;
            if (fate == (isThere ? Fate.NOT_DONE : Fate.DONE)) {
                violated(connection, "were answered wrongly: write " + number + " is " + fate,
                        numbers);
            }
        }
        world.counts().count(FaultCounts.Kind.PIPELINED, numbers.size());
    }

    private void violated(Connection connection, String what, List<Integer> numbers) {
        world.violated("writes of one connection to n" + (connection.node.index() + 1) + ", "
                + connection.key + ", " + what
                + ": " + numbers);
    }
}
