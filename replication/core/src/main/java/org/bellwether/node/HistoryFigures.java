package org.bellwether.node;

import java.time.Duration;
import java.util.Comparator;
import org.bellwether.api.KeyRange;
import org.bellwether.machine.Machine;
import org.bellwether.machine.history.Histories;
import org.bellwether.machine.keyspace.HistoryRetention;
import org.bellwether.storage.Stamp;

/// The sizes of the cluster's histories, for metrics.
///
/// @param budgetBytes the size that one history may have
/// @param largestAge  of the oldest change in the largest history
/// @param watched     the places for watches that are taken
/// @param shared      the prefixes and keys that share a history
public record HistoryFigures(int histories, long bytes, long largestBytes, long budgetBytes,
        Duration largestAge, int watched, int shared) {
    static final HistoryFigures UNKNOWN = new HistoryFigures(0, 0, 0, 0, Duration.ZERO, 0, 0);

    static HistoryFigures of(Machine machine, Stamp now) {
        var all = machine.catalog().histories();
        int largest = all.extents().ids().stream()
                .max(Comparator.comparingLong(id -> all.extent(id).bytes()))
                .orElse(Histories.SINGLE);
        var extent = all.extent(largest);
        long ageMillis = extent.hasPages()
                ? now.elapsedMillis() - machine.historyPage(largest, extent.firstPage()).millis()
                : 0;
        return new HistoryFigures(all.extents().size(), all.bytes(), extent.bytes(),
                new HistoryRetention(machine.catalog(), now).bytesMax(),
                Duration.ofMillis(Math.max(0, ageMillis)), all.routes().watched(),
                all.routes().sharedIn(KeyRange.ALL).size());
    }
}
