package org.bellwether.machine.redelivery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.StoreCall;
import org.bellwether.fields.PopId;
import org.bellwether.machine.keyspace.KeptPops;
import org.bellwether.machine.keyspace.TakenElements;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.tree.Work;

/// The elements that one write has pushed to lists with kept pops. If the same connection has
/// popped such an element, it is a token that comes back, and must not return a second time (ADR
/// 32).
final class PushedElements {
    private static final int ELEMENTS_MAX = 16_384;
    /// The rest of a pop goes into the log again, so a larger one stays whole.
    private static final long REST_BYTES_MAX = 64 * 1024;

    private final RunningWrite execution;
    private final Work work;
    private final Map<Pushed, Integer> counts = new HashMap<>();

    private record Pushed(Location key, Bytes element) {}

    PushedElements(RunningWrite execution, Work work) {
        this.execution = execution;
        this.work = work;
    }

    void add(Location key, StoreCall push) {
        if (!KeptPops.existFor(execution.keyspace(), key)) return;
        for (int i = 1; i < push.arguments().size() && counts.size() < ELEMENTS_MAX; i++)
            counts.merge(new Pushed(key, push.arguments().get(i)), 1, Integer::sum);
    }

    /// Cancels one kept element of these pops for each equal one that was pushed to its list.
    void cancelIn(List<PopId> pops) {
        for (var id : pops) {
            if (counts.isEmpty()) return;
            if (!KeptPops.isOfLists(execution.keyspace(), id)) continue;
            var parts = KeptPops.returnable(execution.keyspace(), id, true, work);
            var rest = parts.stream().map(this::withoutPushed)
                    .filter(part -> !part.elements().isEmpty()).toList();
            work.addBytes(bytesOf(parts));
            if (bytesOf(rest) == bytesOf(parts) || bytesOf(rest) > REST_BYTES_MAX) continue;
            execution.keys()
                    .apply(rest.isEmpty()
                            ? new Mutation.ReleasePops(List.of(id), false)
                            : new Mutation.KeepElements(id, rest));
        }
    }

    private TakenElements withoutPushed(TakenElements part) {
        var rest = new ArrayList<byte[]>();
        for (var element : part.elements()) {
            var pushed = new Pushed(part.key(), Bytes.wrap(element));
            if (counts.containsKey(pushed))
                counts.computeIfPresent(pushed, (_, count) -> count == 1 ? null : count - 1);
            else
                rest.add(element);
        }
        return part.with(rest);
    }

    private static long bytesOf(List<TakenElements> parts) {
        return parts.stream().flatMap(part -> part.elements().stream())
                .mapToLong(element -> (long) TakenElements.OVERHEAD_BYTES + element.length).sum();
    }
}
