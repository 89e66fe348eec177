package org.bellwether.node.eviction;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.api.Versioned;
import org.bellwether.jobs.RedeliveryScope;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.views.StoredKey;
import org.jspecify.annotations.Nullable;

/// The settings that say when keys are evicted, and which.
///
/// @param bytesMax  0 for no limit
/// @param order     null if no key is evicted
/// @param prefixes  of the keys that may be evicted; none starts with another
record EvictionRule(Settings settings, long bytesMax, @Nullable Order order, boolean needsExpiry,
        List<Location> prefixes, RedeliveryScope queues) {
    /// Which keys go first.
    enum Order {
        /// Those that were not used for the longest time.
        LRU,
        /// Those that were used least often.
        LFU,
        /// Those that were not written for the longest time.
        LRM,
        /// Those that expire next.
        TTL,
        /// Any.
        RANDOM
    }

    static EvictionRule of(Settings settings) {
        var policy = settings.get(Setting.MAXMEMORY_POLICY).toUpperCase(Locale.ROOT);
        var order = Stream.of(Order.values()).filter(each -> policy.endsWith("-" + each))
                .findFirst().orElse(null);
        return new EvictionRule(settings, settings.number(Setting.MAXMEMORY), order,
                policy.startsWith("VOLATILE-"), prefixesIn(settings), RedeliveryScope.of(settings));
    }

    private static List<Location> prefixesIn(Settings settings) {
        var databases = settings.list(Setting.MAXMEMORY_DATABASES);
        var prefixes = new ArrayList<Bytes>();
        for (var prefix : settings.list(Setting.MAXMEMORY_PREFIXES).stream().map(Bytes::utf8)
                .sorted().toList())
            if (prefixes.isEmpty() || !prefix.startsWith(prefixes.getLast())) prefixes.add(prefix);
        if (prefixes.isEmpty()) prefixes.add(Bytes.EMPTY);
        return IntStream.range(0, Limits.DATABASES)
                .filter(each -> databases.isEmpty() || databases.contains(Integer.toString(each)))
                .boxed()
                .flatMap(each -> prefixes.stream().map(prefix -> new Location(each, prefix)))
                .toList();
    }

    boolean evicts() {
        return bytesMax > 0 && order != null;
    }

    int samples() {
        return (int) settings.number(Setting.MAXMEMORY_SAMPLES);
    }

    /// Whether both evict the same keys in the same order.
    boolean choosesLike(EvictionRule other) {
        return order == other.order && needsExpiry == other.needsExpiry
                && samples() == other.samples() && prefixes.equals(other.prefixes)
                && queues.equals(other.queues);
    }

    /// Whether the order depends on reads.
    boolean needsUses() {
        return evicts() && (order == Order.LRU || order == Order.LFU);
    }

    /// A key with a lease may be a lock, whose holder would not learn that it is gone.
    ///
    /// @param isQueue tells the keys from which workers are known to take jobs
    boolean allows(StoredKey key, Predicate<Location> isQueue) {
        if (holdsJobs(key, isQueue)) return false;
        if (key.isLeased() || needsExpiry && key.deadline() == Versioned.NEVER) return false;
        for (var prefix : prefixes) {
            if (prefix.database() == key.size().database()
                    && key.size().key().startsWith(prefix.key()))
                return true;
        }
        return false;
    }

    private boolean holdsJobs(StoredKey key, Predicate<Location> isQueue) {
        var name = key.size().key();
        return switch (key.size().type()) {
            case "list", "zset" ->
                queues.names(name) || !queues.excludes(name) && isQueue.test(key.location());
            case "stream" -> !queues.excludes(name) && isQueue.test(key.location());
            default -> false;
        };
    }
}
