package org.bellwether.simulation.history;

import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Checks that a history is linearizable for any model. The search is that of [Linearizability], which is faster for the long
/// histories of a register.
///
/// @param <S> the model's states, which are immutable values
public final class ModelSearch<S> {
    private static final int STATES_MAX = 1 << 18;

    private final List<TimedStep<S>> steps;
    private final Set<Visit<S>> visited = new HashSet<>();
    private Visit<S> furthest;
    private long furthestReturn = Long.MIN_VALUE;

    /// One request with its answer.
    ///
    /// @param returned [Operation#NEVER] if the outcome is unknown; then it may take effect at any later time, or never
    /// @param effect   returns the states that can follow a state; none if that state contradicts the answer
    /// @param detail   for the explanation
    public record TimedStep<S>(long called, long returned, Function<S, List<S>> effect,
            Object detail) {}

    private record Visit<S>(BitSet taken, S state) {}

    private ModelSearch(List<TimedStep<S>> history, S first) {
        this.steps = history.stream().sorted(Comparator.comparingLong(TimedStep::called)).toList();
        this.furthest = new Visit<>(new BitSet(), first);
    }

    public static <S> Verdict check(S first, List<TimedStep<S>> history) {
        var search = new ModelSearch<>(history, first);
        if (search.succeedsFrom(search.furthest)) return Verdict.OK;
        return search.visited.size() >= STATES_MAX
                ? new Verdict.Unknown("gave up after " + STATES_MAX + " states")
                : new Verdict.Illegal(search.explain());
    }

    private boolean succeedsFrom(Visit<S> visit) {
        if (visited.size() >= STATES_MAX || !visited.add(visit)) return false;
        var taken = visit.taken;
        long firstReturn = Operation.NEVER;
        for (int i = taken.nextClearBit(0); i < steps.size(); i = taken.nextClearBit(i + 1))
            firstReturn = Math.min(firstReturn, steps.get(i).returned);
        if (firstReturn == Operation.NEVER) return true;
        if (firstReturn > furthestReturn) {
            furthestReturn = firstReturn;
            furthest = visit;
        }
        for (int i = taken.nextClearBit(0); i < steps.size()
                && steps.get(i).called <= firstReturn; i = taken.nextClearBit(i + 1)) {
            var more = (BitSet) taken.clone();
            more.set(i);
            for (var next : steps.get(i).effect.apply(visit.state)) {
                if (succeedsFrom(new Visit<>(more, next))) return true;
            }
        }
        return false;
    }

    private String explain() {
        return "no order explains the answer at %.6f s. The state before it can be %s. Requests:%n%s"
                .formatted(furthestReturn / 1e9, furthest.state,
                        steps.stream().filter(step -> step.called <= furthestReturn)
                                .map(ModelSearch::describe).collect(Collectors.joining("\n")));
    }

    private static String describe(TimedStep<?> step) {
        return "  %.6f to %s: %s".formatted(step.called / 1e9,
                step.returned == Operation.NEVER ? "never" : "%.6f".formatted(step.returned / 1e9),
                step.detail);
    }
}
