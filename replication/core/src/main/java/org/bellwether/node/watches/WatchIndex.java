package org.bellwether.node.watches;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;

/// The reads that wait for a change, by their ranges. A key finds them with one lookup for each length
/// that the ranges' prefixes have.
final class WatchIndex<T> {
    private final Map<Bytes, Map<KeyRange, Set<T>>> byPrefix = new LinkedHashMap<>();
    /// The number of prefixes with each length.
    private final NavigableMap<Integer, Integer> lengths = new TreeMap<>();

    boolean isEmpty() {
        return byPrefix.isEmpty();
    }

    void add(KeyRange range, T waiting) {
        byPrefix.computeIfAbsent(range.prefix(), prefix -> {
            lengths.merge(prefix.length(), 1, Integer::sum);
            return new LinkedHashMap<>(2);
        }).computeIfAbsent(range, _ -> new LinkedHashSet<>(2)).add(waiting);
    }

    /// Removes those whose range has this key, and passes them on.
    void takeFor(Bytes key, Consumer<T> taken) {
        for (var length = lengths.ceilingKey(0); length != null
                && length <= key.length(); length = lengths.higherKey(length)) {
            var prefix = Bytes.wrap(Arrays.copyOf(key.array(), length));
            var ranges = byPrefix.get(prefix);
            if (ranges == null) continue;
            ranges.entrySet().removeIf(each -> {
                if (!each.getKey().contains(key)) return false;
                each.getValue().forEach(taken);
                return true;
            });
            if (!ranges.isEmpty()) continue;
            byPrefix.remove(prefix);
            forget(prefix);
        }
    }

    /// Removes those that meet a condition, and passes them on.
    void takeIf(Predicate<T> isDue, Consumer<T> taken) {
        byPrefix.entrySet().removeIf(each -> {
            each.getValue().values().removeIf(group -> {
                group.removeIf(waiting -> {
                    if (!isDue.test(waiting)) return false;
                    taken.accept(waiting);
                    return true;
                });
                return group.isEmpty();
            });
            if (each.getValue().isEmpty()) forget(each.getKey());
            return each.getValue().isEmpty();
        });
    }

    private void forget(Bytes prefix) {
        lengths.computeIfPresent(prefix.length(), (_, count) -> count == 1 ? null : count - 1);
    }
}
