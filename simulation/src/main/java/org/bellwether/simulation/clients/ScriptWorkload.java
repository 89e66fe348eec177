package org.bellwether.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Consistency;
import org.bellwether.api.Expiry;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.bellwether.node.Node;
import org.bellwether.simulation.clients.ScriptLanguage.ScriptEnd;
import org.bellwether.simulation.clients.ScriptLanguage.SingleKeyScript;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.history.Operation;
import org.bellwether.simulation.history.Operation.Answer;
import org.bellwether.simulation.history.Operation.Guard;
import org.bellwether.simulation.history.Operation.Kind;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// Clients that send the scripts of a [ScriptLanguage], and some plain commands, to one hot key.
/// Each answer shows the value that the request has found. A stopped script is left out of the
/// history, so a trace of its write makes the history not linearizable. The key is replaced before
/// its history is too hard to check.
public final class ScriptWorkload {
    private static final long THINK = 20 * World.MILLI;
    /// Requests that are sent together often share a turn of the leader.
    private static final int BURST_MAX = 3;
    private static final Duration TIMEOUT = Duration.ofMillis(800);
    private static final int REQUESTS_OF_A_KEY_MAX = 60;
    /// Writes that are pending or have an unknown outcome. Each doubles the work of the checker.
    private static final int OPEN_WRITES_MAX = 6;
    /// The distance between values that are put, so that additions never reach the next one.
    private static final int VALUE_STEP = 100;

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private final ScriptLanguage language;
    private final Map<String, List<Operation>> histories = new LinkedHashMap<>();
    private HotKey hot;
    private int valuesMade;
    private int pending;
    private boolean stopped;

    private static final class HotKey {
        final String name;
        final List<Operation> operations = new ArrayList<>();
        int requests;
        int openWrites;
        int lastSeen;

        HotKey(String name) {
            this.name = name;
        }
    }

    /// @param isPlain whether a command does the work instead of the script
    private record SentScript(HotKey key, SingleKeyScript script, boolean isPlain, String client,
            long called) {
        boolean mayChangeKey() {
            return script.kind() != Kind.GET && script.end() != ScriptEnd.IS_STOPPED;
        }

        Operation operation(long returned, Guard guard, Answer answer) {
            return new Operation(client, called, returned, script.kind(), guard, script.value(),
                    answer);
        }
    }

    public ScriptWorkload(World world, Chance chance, List<SimulatedNode> nodes,
            ScriptLanguage language) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
        this.language = language;
        this.hot = newKey();
    }

    /// The clients do not wait for answers.
    public void start() {
        world.after(chance.untilNext(THINK), () -> {
            if (stopped) return;
            var node = nodes.get(chance.below(nodes.size()));
            for (int left = chance.between(1, BURST_MAX); left > 0 && node.isUp(); left--)
                send(node);
            start();
        });
    }

    public void stop() {
        stopped = true;
    }

    public boolean isIdle() {
        return pending == 0;
    }

    public Map<String, List<Operation>> histories() {
        return histories;
    }

    private HotKey newKey() {
        var key = new HotKey("hot" + histories.size());
        histories.put(key.name, key.operations);
        return key;
    }

    private SingleKeyScript pickScript() {
        var kind = switch (chance.below(10)) {
            case 0, 1, 2 -> Kind.GET;
            case 3, 4 -> Kind.ADD;
            case 5 -> Kind.DELETE;
            default -> Kind.PUT;
        };
        boolean compares = kind == Kind.DELETE || kind == Kind.PUT && chance.percent(50);
        int value = switch (kind) {
            case GET, DELETE -> Operation.ABSENT;
            case ADD -> 1;
            case PUT -> VALUE_STEP * ++valuesMade;
        };
        var end = ScriptEnd.RETURNS;
        if (kind == Kind.PUT && !compares && chance.percent(30))
            end = chance.percent(30) ? ScriptEnd.IS_STOPPED : ScriptEnd.FAILS;
        return new SingleKeyScript(hot.name, kind,
                compares ? new Guard.Is(hot.lastSeen) : Operation.ALWAYS, value, end);
    }

    private void send(SimulatedNode node) {
        if (hot.requests >= REQUESTS_OF_A_KEY_MAX || hot.openWrites >= OPEN_WRITES_MAX)
            hot = newKey();
        var script = pickScript();
        boolean hasCommand = script.end() == ScriptEnd.RETURNS && script.kind() != Kind.ADD
                && script.guard().equals(Operation.ALWAYS);
        var sent = new SentScript(hot, script, hasCommand && chance.percent(50),
                "n" + (node.index() + 1), world.now());
        hot.requests++;
        if (sent.mayChangeKey()) hot.openWrites++;
        pending++;
        world.note(node.index(), "asked", script, sent.isPlain() ? 0 : 1);
        boolean[] isAnswered = {false};
        Consumer<Outcome> once = outcome -> {
            if (isAnswered[0]) return;
            isAnswered[0] = true;
            pending--;
            world.note(node.index(), "answers a program", outcome, outcome.valueBytes());
            answered(sent, outcome);
        };
        node.onDeath(() -> once.accept(new Outcome.Unknown("the node died")));
        node.onLoop(it -> submit(it, sent, once));
    }

    private void submit(Node node, SentScript sent, Consumer<Outcome> reply) {
        var script = sent.script();
        var key = Bytes.utf8(script.key());
        if (script.kind() == Kind.GET) {
            Read read = sent.isPlain()
                    ? new Read.Get(key)
                    : new Read.Program(language.encode(script));
            node.store().read(read,
                    chance.percent(50) ? Consistency.LINEARIZABLE : Consistency.LEASE,
                    TIMEOUT, reply);
        } else {
            Command command = sent.isPlain()
                    ? new Command.Put(key, Bytes.utf8(Integer.toString(script.value())),
                            Condition.ALWAYS, Expiry.NEVER, true)
                    : new Command.Program(language.encode(script));
            node.store().write(command, TIMEOUT, reply);
        }
    }

    private void answered(SentScript sent, Outcome outcome) {
        if (sent.mayChangeKey() && !(outcome instanceof Outcome.Unknown)) sent.key().openWrites--;
        switch (outcome) {
            case Outcome.Applied(var result, var _) -> {
                try {
                    record(sent, valueRead(sent.script(), result));
                } catch (IllegalArgumentException unexpected) {
                    world.violated(
                            sent.script() + " was answered with " + unexpected.getMessage());
                }
            }
            case Outcome.Unknown _ -> {
                if (sent.mayChangeKey()) {
                    sent.key().operations.add(sent.operation(Operation.NEVER,
                            sent.script().guard(), Operation.UNKNOWN));
                }
            }
            // These outcomes promise that nothing happened.
            case Outcome.NotLeader _, Outcome.Overloaded _ -> {
            }
            case Outcome.Refused(var why) when why instanceof Refusal.StorageFull
                    || why instanceof Refusal.Conflict -> {
                // The disk is full, or the cluster's rules are too old for scripts.
            }
            case Outcome.Refused _, Outcome.Accepted _ ->
                world.violated(sent.script() + " was answered with " + outcome);
        }
    }

    private int valueRead(SingleKeyScript script, Result result) {
        return switch (result) {
            case Result.Output(var output) -> {
                world.counts().count(FaultCounts.Kind.PROGRAMS);
                yield language.valueRead(script, output);
            }
            case Result.Found(var row) -> numberIn(row);
            case Result.Before(var row) -> numberIn(row);
            case Result.Absent _ -> Operation.ABSENT;
            default -> throw new IllegalArgumentException(result.toString());
        };
    }

    private static int numberIn(@Nullable Versioned row) {
        return row == null ? Operation.ABSENT : Integer.parseInt(row.value().toUtf8());
    }

    private void record(SentScript sent, int found) {
        var script = sent.script();
        if (script.end() == ScriptEnd.IS_STOPPED) return;
        world.note(-1, "has found", found, found);
        boolean isRefused = script.guard() instanceof Guard.Is(int expected) && expected != found;
        long now = world.now();
        sent.key().operations.add(switch (script.kind()) {
            case GET -> sent.operation(now, Operation.ALWAYS, new Answer.Saw(found));
            case ADD ->
                sent.operation(now, Operation.ALWAYS, new Answer.Sum(found + script.value()));
            // The guard makes the checker test the value that the write has replaced.
            case PUT, DELETE -> isRefused
                    ? sent.operation(now, script.guard(), new Answer.Refused(found))
                    : sent.operation(now, new Guard.Is(found),
                            new Answer.Done(found != Operation.ABSENT));
        });
        sent.key().lastSeen = switch (script.kind()) {
            case GET -> found;
            case ADD -> found + script.value();
            case PUT, DELETE -> isRefused ? found : script.value();
        };
    }
}
