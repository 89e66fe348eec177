package org.bellwether.simulation;

import java.util.List;
import org.bellwether.simulation.world.FaultCounts;
import org.jspecify.annotations.Nullable;

/// The result of one seed.
///
/// @param plan      the settings that the seed chose
/// @param violation the first violation; null if there is none
/// @param missedStep the step of its scenario that the run did not reach; null if there is none
/// @param isVoid    whether the run had too few writes to prove anything
/// @param digest    of the whole trace: equal runs have equal digests
/// @param lines     the end of the trace, or all of it
public record Report(long seed, String plan, @Nullable String violation,
        @Nullable String missedStep,
        boolean isVoid,
        long digest, long events, long virtualNanos, FaultCounts counts, List<String> lines) {

    public boolean isClean() {
        return violation == null;
    }

    /// Describes the run for the search for its cause.
    public String describe() {
        var text = new StringBuilder();
        text.append("seed ").append(seed).append(": ")
                .append(violation == null ? "clean" : violation).append('\n');
        text.append("settings: ").append(plan).append('\n');
        if (violation == null && missedStep != null)
            text.append("the scenario ended before this step: ").append(missedStep).append('\n');
        text.append("faults and rare events: ").append(counts).append('\n');
        text.append("trace %016x, %d events in %.3f virtual seconds%n".formatted(digest, events,
                virtualNanos / 1e9));
        if (violation != null) {
            text.append("the last ").append(lines.size()).append(" of them:\n");
            lines.forEach(line -> text.append("  ").append(line).append('\n'));
            text.append("replay: build/simulate --seed ").append(seed)
                    .append(" --seeds 1 --trace\n");
        }
        return text.toString();
    }
}
