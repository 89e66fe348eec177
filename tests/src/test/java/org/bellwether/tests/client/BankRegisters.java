package org.bellwether.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.bellwether.simulation.history.Linearizability;
import org.bellwether.simulation.history.Operation;
import org.bellwether.simulation.history.Operation.Answer;
import org.bellwether.simulation.history.Operation.Guard;
import org.bellwether.simulation.history.Operation.Kind;
import org.bellwether.simulation.history.Verdict;
import org.bellwether.tests.soak.SoakApplication;
import org.jspecify.annotations.Nullable;

/// Puts, compare-and-sets and reads, whose histories must be linearizable. All threads change to a new
/// key together, so that each history is short enough for the checker.
final class BankRegisters implements SoakApplication {
    private static final int OPERATIONS_PER_KEY = 100;

    private final BankLoad load;
    private final AtomicInteger operations = new AtomicInteger();
    /// The last value that any thread has written, so that many comparisons succeed.
    private final AtomicInteger latest = new AtomicInteger();
    private final Map<Bytes, Queue<Operation>> histories = new ConcurrentHashMap<>();

    BankRegisters(BankLoad load) {
        this.load = load;
    }

    @Override
    public void start() {
        for (int i = 0; i < load.clients().size(); i++) {
            var client = load.clients().get(i);
            load.repeat("register", i, 4, random -> perform(client, random));
        }
    }

    private void perform(KeyValueClient client, Random random) {
        int number = operations.incrementAndGet();
        var key = Bytes.utf8("bank/register/" + number / OPERATIONS_PER_KEY);
        var operation = switch (random.nextInt(3)) {
            case 0 -> get(client, key);
            case 1 -> put(client, key, Operation.ALWAYS, number);
            default -> put(client, key, new Guard.Is(Math.max(1, latest.get())), number);
        };
        histories.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>()).add(operation);
    }

    private static Operation get(KeyValueClient client, Bytes key) {
        long called = System.nanoTime();
        int found = numberIn(client.get(key).join().orElse(null));
        return Operation.get(Thread.currentThread().getName(), called, System.nanoTime(), found);
    }

    private Operation put(KeyValueClient client, Bytes key, Guard guard, int value) {
        var condition = guard instanceof Guard.Is(int expected)
                ? new Condition.ValueIs(bytesOf(expected))
                : Condition.ALWAYS;
        long called = System.nanoTime();
        var outcome = client.write(new Command.Put(key, bytesOf(value), condition), Ack.QUORUM,
                client.timeout()).join();
        long returned = System.nanoTime();
        Answer answer;
        if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed failed)) {
            answer = new Answer.Refused(numberIn(failed.current()));
        } else {
            answer = new Answer.Done(!((Result.Written) outcome.orThrow().result()).created());
            latest.set(value);
        }
        return new Operation(Thread.currentThread().getName(), called, returned, Kind.PUT, guard,
                value, answer);
    }

    private static Bytes bytesOf(int number) {
        return Bytes.utf8(Integer.toString(number));
    }

    private static int numberIn(@Nullable Versioned found) {
        return found == null ? Operation.ABSENT : Integer.parseInt(found.value().toUtf8());
    }

    @Override
    public void finish() {
        histories.forEach((key, history) -> {
            history.add(get(load.anyClient(), key));
            assertEquals(Verdict.OK, Linearizability.check(List.copyOf(history)), key::toString);
        });
    }
}
