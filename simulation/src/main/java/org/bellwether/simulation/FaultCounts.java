package org.bellwether.simulation;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/// Counts the faults and rare events that really occurred. A fault that never occurs tests nothing.
public final class FaultCounts {
    public enum Kind {
        ELECTIONS, CRASHES, STOPS, POWER_LOSSES, ALL_DOWN, RESTARTS, LOST_WRITES, TORN_WRITES, KEPT_WRITES, LOST_NAMES, CRASHED_IN_DISK_TASK, PAUSES, STALLS, CLOCK_JUMPS, WALL_CLOCK_JUMPS, PARTITIONS, ONE_WAY_PARTITIONS, CLOSED_LINKS, REPLACED_LINKS, LOST_MESSAGES, DUPLICATED_MESSAGES, REORDERED_MESSAGES, HELD_MESSAGES, FAILED_SYNCS, FAILED_WRITES, HANGING_DISKS, SLOW_DISKS, FULL_DISKS, REFUSED_FOR_SPACE, WAITED_FOR_SPACE, HALTS, TRANSFERS, LEASE_SWITCHES, TRUNCATIONS, FETCHES, WRITES_APPLIED, WRITES_REFUSED, WRITES_UNKNOWN, WRITES_NOT_DONE, WRITES_ACCEPTED, WRITES_EVERYWHERE, TOKENS_KEPT, TOKENS_LOST, READS_LINEARIZABLE, READS_BY_LEASE, READS_LOCAL, READS_REFUSED, BATCHES, ADDS, TRANSACTIONS, EXPIRED, EVICTED, KEYS_RETIRED, JOINS, JOINS_REPEATED, PROMOTIONS, DEMOTIONS, REMOVALS, FLUSHES, COMPACTIONS, LOG_RESTARTS, SNAPSHOTS_INSTALLED, CORRUPTED_TABLES, REPAIRS, UNDECIDED, WIPES, WIPED_REMOVED, DEAD_REPLACED, HANDED_OVER, CORRUPTED_SLICES, SNAPSHOTS_REFUSED, READ_AHEAD, RESTORED_DISKS, LOST_ACKNOWLEDGED, CONGESTED_COMMITS, SLOW_COMMITS, SLOW_PROCESSORS, LATE_REPORTS, SCENARIOS, PIPELINED, ANSWERED_ACROSS_TERMS, UPGRADES, STOPPED_WALL_CLOCKS, DATES_PASSED, PROGRAMS, COLLECTION_REQUESTS, LARGE_COLLECTIONS, WAITS_SERVED, WAITS_UNKNOWN, COLLECTIONS_WITHOUT_SPACE, STORED_RESULTS, LONG_COMMANDS, LOADED_DEEP_TREES, LOADED_FIELD_TIMERS, LOADED_LONG_STRINGS, LOADED_UPLOADS, ABANDONED_UPLOADS, ENTRY_PIECES, LOADED_ENTRY_PIECES, TXNS_REPEATED, OLD_RANGES, WATCHED_CHANGES, LEASES_ENDED
    }

    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

    void count(Kind what) {
        count(what, 1);
    }

    void count(Kind what, long times) {
        if (times > 0) counts.merge(what, times, Long::sum);
    }

    public long get(Kind what) {
        return counts.getOrDefault(what, 0L);
    }

    void add(FaultCounts other) {
        other.counts.forEach(this::count);
    }

    @Override
    public String toString() {
        return counts.entrySet().stream()
                .map(entry -> entry.getKey().name().toLowerCase(java.util.Locale.ROOT)
                        .replace('_', '-') + " " + entry.getValue())
                .collect(Collectors.joining(", "));
    }
}
