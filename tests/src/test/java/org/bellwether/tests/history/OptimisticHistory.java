package org.bellwether.tests.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.bellwether.simulation.history.ModelSearch;
import org.bellwether.simulation.history.ModelSearch.TimedStep;
import org.bellwether.simulation.history.Verdict;
import org.jspecify.annotations.Nullable;

/// The requests of concurrent clients on a few keys, with the model that explains their answers.
/// Each method performs one request, and records it. All written values must differ.
final class OptimisticHistory {
    /// The value of an absent key.
    static final String ABSENT = "";

    private final List<TimedStep<State>> steps = Collections.synchronizedList(new ArrayList<>());

    /// @param watches the key of each client that watches one, until that key changes
    private record State(Map<String, String> values, Map<Integer, String> watches) {
        boolean has(String key, String value) {
            return values.getOrDefault(key, ABSENT).equals(value);
        }

        State with(String key, String value) {
            if (has(key, value)) return this;
            var next = copy();
            next.values.put(key, value);
            next.watches.values().removeIf(key::equals);
            return next;
        }

        State withWatch(int client, @Nullable String key) {
            var next = copy();
            next.watches.compute(client, (_, _) -> key);
            return next;
        }

        private State copy() {
            return new State(new TreeMap<>(values), new TreeMap<>(watches));
        }
    }

    String read(String key, Supplier<String> request) {
        return add("read " + key, request,
                (state, value) -> state.has(key, value) ? List.of(state) : List.of());
    }

    void write(String key, String value, Supplier<Object> request) {
        add("write " + key + "=" + value, request, (state, _) -> List.of(state.with(key, value)));
    }

    /// A transaction of etcd or HTTP succeeds exactly if the key is as the client has read it.
    void writeIf(String key, String expected, String value, Supplier<Boolean> request) {
        add("write " + key + "=" + value + " if '" + expected + "'", request,
                (state, succeeded) -> state.has(key, expected) == succeeded
                        ? List.of(succeeded ? state.with(key, value) : state)
                        : List.of());
    }

    void watch(int client, String key, Supplier<String> request) {
        add("client " + client + " watches " + key, request,
                (state, _) -> List.of(state.withWatch(client, key)));
    }

    /// `EXEC` succeeds exactly if the watched key has not changed, whatever it holds by now.
    void exec(int client, String key, String value, Supplier<Boolean> request) {
        add("client " + client + " executes " + key + "=" + value, request,
                (state, succeeded) -> state.watches.containsKey(client) == succeeded
                        ? List.of(
                                succeeded ? state.withWatch(client, null).with(key, value) : state)
                        : List.of());
    }

    private <T> T add(String text, Supplier<T> request, BiFunction<State, T, List<State>> effect) {
        long called = System.nanoTime();
        var answer = request.get();
        steps.add(new TimedStep<>(called, System.nanoTime(), state -> effect.apply(state, answer),
                text + ": " + answer));
        return answer;
    }

    Verdict check() {
        return ModelSearch.check(new State(Map.of(), Map.of()), steps);
    }
}
