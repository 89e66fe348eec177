package org.bellwether.simulation.clients;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.bellwether.simulation.clients.PipelineRequests.OwnKey;
import org.bellwether.simulation.clients.PipelineRequests.Request;

/// Checks the replies of one [PipeliningClient], in their order. Each write appends the number
/// of its request to a key, so a value shows which writes have run, how often, and in which order.
final class PipelineHistory {

    private final Consumer<String> violations;
    /// The index is the number of the request.
    private final List<Answered> answered = new ArrayList<>();
    private final BitSet pipelineStarts = new BitSet();
    private final Map<OwnKey, List<Integer>> lastRead = new EnumMap<>(OwnKey.class);
    private final List<Observation> observations = new ArrayList<>();

    enum Effect {
        APPLIED, NONE,
        /// The write may take effect even after later reads, but only before later writes.
        UNKNOWN
    }

    private record Answered(Request request, Effect effect, BooleanSupplier halts) {}

    /// Values that another client has read at once. They must show the first `requests`.
    private record Observation(Map<OwnKey, List<Integer>> values, int requests) {}

    PipelineHistory(Consumer<String> violations) {
        this.violations = violations;
    }

    int size() {
        return answered.size();
    }

    /// Adds the next request, after the checks of its reply.
    ///
    /// @param halts whether the later writes of its pipeline must not take effect unless this one
    ///              does. It is asked at the end of the run
    void add(Request request, Effect effect, BooleanSupplier halts) {
        answered.add(new Answered(request, effect, halts));
        checkObservations();
    }

    /// The next requests depend on no earlier one.
    void beginPipeline() {
        pipelineStarts.set(size());
    }

    /// Requires that the stored values agree with all replies, and show a prefix of each pipeline.
    void checkStored(Map<OwnKey, List<Integer>> values) {
        values.forEach((key, value) -> check("the final read", key, value, size()));
        int missing = -1;
        for (int number = 0; number < size(); number++) {
            if (pipelineStarts.get(number)) missing = -1;
            var write = answered.get(number);
            var key = write.request.appendsTo();
            if (key == null) continue;
            // Only the reply tells about a key that expires.
            var value = values.get(key);
            if (value == null && write.effect == Effect.UNKNOWN) continue;
            boolean hasRun = value == null
                    ? write.effect == Effect.APPLIED
                    : value.contains(number);
            if (hasRun && missing >= 0) {
                violations.accept("there is a hole: write %d took effect without write %d: %s"
                        .formatted(number, missing, values));
            } else if (!hasRun && missing < 0 && write.halts.getAsBoolean()) {
                missing = number;
            }
        }
    }

    /// Checks a value that the next request has read before any write of its own.
    void checkRead(OwnKey key, List<Integer> value) {
        check("request " + size(), key, value, size());
        var before = lastRead.put(key, value);
        if (before != null && key != OwnKey.EXPIRING
                && !before.equals(value.subList(0, Math.min(before.size(), value.size()))))
            violations.accept("%s went back from %s to %s".formatted(key, before, value));
    }

    /// Checks how many numbers a key has after the write of the next request.
    void checkLength(OwnKey key, long length) {
        long applied = count(key, Effect.APPLIED);
        if (length <= (key == OwnKey.EXPIRING ? 0 : applied)
                || length > applied + count(key, Effect.UNKNOWN) + 1) {
            violations.accept("request %d made %s %d long, after %d writes".formatted(size(), key,
                    length, applied));
        }
    }

    /// Checks the read of another client, as soon as all writes that it shows are answered.
    ///
    /// @param answeredBefore the [#size] when the read began
    void observe(Map<OwnKey, List<Integer>> values, int answeredBefore) {
        observations.add(new Observation(values, values.values().stream().flatMap(List::stream)
                .mapToInt(number -> number + 1).reduce(answeredBefore, Math::max)));
        checkObservations();
    }

    private void checkObservations() {
        for (var seen : observations) {
            if (seen.requests > size()) continue;
            seen.values.forEach((key, value) -> check("another client", key, value, seen.requests));
        }
        observations.removeIf(seen -> seen.requests <= size());
    }

    /// Requires that a value is the result of the first `requests`.
    private void check(String reader, OwnKey key, List<Integer> value, int requests) {
        Consumer<String> wrong = what -> violations
                .accept("%s %s: %s is %s".formatted(reader, what, key, value));
        int previous = -1;
        for (int number : value) {
            if (number >= requests)
                wrong.accept("saw the later write " + number);
            else if (number <= previous)
                wrong.accept("saw write " + number + " twice or too late");
            else if (effectOn(key, number) == Effect.NONE)
                wrong.accept("saw the failed write " + number);
            previous = number;
        }
        int first = key != OwnKey.EXPIRING ? 0 : value.isEmpty() ? requests : value.getFirst();
        for (int number = first; number < requests; number++) {
            if (effectOn(key, number) == Effect.APPLIED && !value.contains(number))
                wrong.accept("missed the earlier write " + number);
        }
    }

    private Effect effectOn(OwnKey key, int number) {
        var each = answered.get(number);
        return each.request.appendsTo() == key ? each.effect : Effect.NONE;
    }

    private long count(OwnKey key, Effect effect) {
        return answered.stream().filter(it -> it.request.appendsTo() == key && it.effect == effect)
                .count();
    }
}
