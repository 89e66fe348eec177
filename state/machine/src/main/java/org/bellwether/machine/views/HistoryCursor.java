package org.bellwether.machine.views;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.KeyRange;
import org.bellwether.api.WatchEvent;
import org.bellwether.machine.history.Histories;
import org.bellwether.machine.history.HistoryExtent;
import org.bellwether.machine.keyspace.HistoryPage;

/// Merges the stored changes of the histories of a range by their positions. It also returns the
/// changes of other keys in these histories, so that the caller can limit its work.
public final class HistoryCursor {
    private final PageSource pages;
    private final PriorityQueue<Strand> strands = new PriorityQueue<>(
            Comparator.comparing(strand -> strand.event().position()));

    /// Reads [HistoryPage]s.
    public interface PageSource {
        List<WatchEvent> eventsOf(int history, long number);

        HistoryPosition lastOf(int history, long number);
    }

    /// The place in one history.
    private final class Strand {
        private final int history;
        private final long endPage;
        private long nextPage;
        private List<WatchEvent> events = List.of();
        private int index;

        Strand(int history, HistoryExtent extent, HistoryPosition after) {
            this.history = history;
            this.endPage = extent.nextPage();
            this.nextPage = HistoryPage.firstAfter(extent, after,
                    number -> pages.lastOf(history, number));
        }

        WatchEvent event() {
            return events.get(index);
        }

        /// @return false at the end
        boolean advance() {
            if (++index < events.size()) return true;
            if (nextPage == endPage) return false;
            events = pages.eventsOf(history, nextPage++);
            index = 0;
            return true;
        }
    }

    public HistoryCursor(Histories histories, KeyRange range, HistoryPosition after,
            PageSource pages) {
        this.pages = pages;
        for (int history : histories.sourcesOf(range, after)) {
            var extent = histories.extent(history);
            if (history != Histories.SINGLE
                    && HistoryPosition.after(extent.lastRevision()).compareTo(after) <= 0)
                continue;
            var strand = new Strand(history, extent, after);
            boolean hasEvent = strand.advance();
            while (hasEvent && strand.event().position().compareTo(after) <= 0)
                hasEvent = strand.advance();
            if (hasEvent) strands.add(strand);
        }
    }

    public boolean hasNext() {
        return !strands.isEmpty();
    }

    public WatchEvent peek() {
        return strands.element().event();
    }

    public WatchEvent next() {
        var strand = strands.remove();
        var event = strand.event();
        if (strand.advance()) strands.add(strand);
        return event;
    }
}
