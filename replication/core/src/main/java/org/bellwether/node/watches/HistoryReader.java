package org.bellwether.node.watches;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;
import org.bellwether.machine.Machine;
import org.bellwether.machine.views.HistoryCursor;

/// Reads the history from this node's tables, on the loop. The watchers share its decoded pages, and
/// those that ask the same share one result.
final class HistoryReader implements HistoryCursor.PageSource {
    private static final int CACHED_BYTES_MAX = 8 * 1024 * 1024;
    /// A decoded page takes about so many times its size.
    private static final int DECODED_FACTOR = 3;
    private static final int REPLY_BYTES = 64 * 1024;
    /// A read that finds nothing in so many bytes says how far it has come.
    private static final int READ_BYTES_MAX = 256 * 1024;
    private static final int SHARED_RESULTS_MAX = 64;

    private final Machine machine;
    /// In the order of their last use.
    private final SequencedMap<PageId, Decoded> pages = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<ChangesRead, Result.Changes> results = new HashMap<>();
    private Revision resultsAt = Revision.NONE;
    private long cachedBytes;
    private long readBytes;

    private record PageId(int history, long number) {}

    private record Decoded(List<WatchEvent> events, int bytes) {}

    HistoryReader(Machine machine) {
        this.machine = machine;
    }

    /// Called if the tables were replaced, or the ID of a history may have been used again.
    void forget() {
        pages.clear();
        results.clear();
        cachedBytes = 0;
    }

    /// Returns the size of all pages that were looked at so far.
    long readBytes() {
        return readBytes;
    }

    @Override
    public List<WatchEvent> eventsOf(int history, long number) {
        var id = new PageId(history, number);
        var page = pages.get(id);
        if (page == null) {
            var stored = machine.historyPage(history, number);
            page = new Decoded(stored.events(), stored.content().length());
            pages.put(id, page);
            cachedBytes += (long) DECODED_FACTOR * page.bytes;
            while (cachedBytes > CACHED_BYTES_MAX && pages.size() > 1) {
                cachedBytes -= (long) DECODED_FACTOR
                        * Objects.requireNonNull(pages.pollFirstEntry()).getValue().bytes;
            }
        }
        readBytes += page.bytes;
        return page.events;
    }

    @Override
    public HistoryPosition lastOf(int history, long number) {
        var page = pages.get(new PageId(history, number));
        if (page != null) return page.events.getLast().position();
        var stored = machine.historyPage(history, number);
        readBytes += stored.content().length();
        return stored.last();
    }

    /// @param after within the history
    Result.Changes read(KeyRange range, HistoryPosition after) {
        if (!resultsAt.equals(machine.revision()) || results.size() == SHARED_RESULTS_MAX)
            results.clear();
        resultsAt = machine.revision();
        return results.computeIfAbsent(new ChangesRead(range, after), _ -> collect(range, after));
    }

    private Result.Changes collect(KeyRange range, HistoryPosition after) {
        var changes = new HistoryCursor(machine.catalog().histories(), range, after, this);
        var found = new ArrayList<WatchEvent>();
        long readBytesMax = readBytes + READ_BYTES_MAX;
        long replyBytes = 0;
        var through = after;
        while (changes.hasNext()) {
            if (replyBytes >= REPLY_BYTES || readBytes > readBytesMax) {
                boolean endsRevision = !changes.peek().revision().equals(through.revision());
                return new Result.Changes(found,
                        endsRevision ? HistoryPosition.after(through.revision()) : through);
            }
            var event = changes.next();
            through = event.position();
            if (!range.contains(event.key())) continue;
            found.add(event);
            replyBytes += event.size();
        }
        return new Result.Changes(found, after.max(HistoryPosition.after(machine.revision())));
    }

    /// Frees the results that watchers have shared.
    void dropResults() {
        results.clear();
    }

    long cachedBytes() {
        return cachedBytes;
    }
}
