package org.bellwether.machine.keyspace;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Limits;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;
import org.jspecify.annotations.Nullable;

/// Records the changes of one entry as [HistoryPage]s, and deletes old pages. The leader and each
/// replica do that by themselves, so the history takes no space in the log.
final class HistoryWriter {
    /// An entry with more changes records none, and all older ones count as gone. Otherwise a short
    /// delete could need more memory than the node has.
    private static final int ENTRY_BYTES_MAX = 16 * 1024 * 1024;
    private static final int PAGE_BYTES = 32 * 1024;
    /// The row of a page, beside its value.
    private static final int ROW_BYTES = 64;
    /// An entry deletes so much beside as much as it adds.
    private static final int TRIMMED_BYTES = 16 * 1024;
    private static final int TRIMMED_BYTES_OF_TICK = 512 * 1024;

    private final List<WatchEvent> events = new ArrayList<>(0);
    /// The changes of this revision that still lack their cause, as places in [#events].
    private final Map<Bytes, Integer> unnamed = new HashMap<>();
    private int nextIndex;
    /// The long strings of one command, as they were before it.
    private final Map<Bytes, Item> held = new HashMap<>();
    private long heldBytes;
    private long bytes;

    /// Returns the memory of the changes so far.
    long bytes() {
        return isOverfull() ? 0 : bytes;
    }

    List<WatchEvent> events() {
        return events;
    }

    boolean isOverfull() {
        return bytes > ENTRY_BYTES_MAX;
    }

    /// Values beyond the limit of an entry are not needed: it records nothing.
    int heldValueBytesMax() {
        return heldBytes > ENTRY_BYTES_MAX ? 0 : Limits.ITEM_BYTES_MAX;
    }

    void holdBefore(Item item) {
        held.put(item.key(), item);
        heldBytes += item.size();
    }

    @Nullable
    Item takeBefore(Bytes key) {
        return heldBytes == 0 ? null : held.remove(key);
    }

    void dropBefore() {
        if (heldBytes == 0) return;
        held.clear();
        heldBytes = 0;
    }

    void add(Revision at, Bytes key, @Nullable Item before, @Nullable Item after) {
        var event = new WatchEvent(new HistoryPosition(at, nextIndex++),
                after == null ? "del" : "set", key, before, after);
        bytes += event.size();
        unnamed.put(key, events.size());
        events.add(event);
        if (!isOverfull()) return;
        events.clear();
        unnamed.clear();
    }

    boolean awaitsCause() {
        return !unnamed.isEmpty();
    }

    /// The first event of a key after its change names the cause.
    void name(KeyEvent cause) {
        var place = cause.database() == 0 ? unnamed.remove(cause.key()) : null;
        if (place == null) return;
        var event = events.get(place);
        events.set(place, new WatchEvent(event.position(), cause.name(), event.key(),
                event.before(), event.after()));
    }

    void endRevision() {
        if (nextIndex == 0) return;
        nextIndex = 0;
        for (int i = events.size() - 1; !unnamed.isEmpty(); i--)
            unnamed.remove(events.get(i).key());
    }

    /// @param isTick whether the entry has no commands
    void finish(ChangedKeyspace keyspace, boolean isTick) {
        var before = keyspace.catalog().history;
        if (bytes == 0 && before.firstPage() == before.nextPage()) return;
        var history = isOverfull() ? before.losing(keyspace.revision()) : before;
        for (int from = 0, to = 0; from < events.size(); from = to) {
            int pageBytes = 0;
            while (to < events.size() && pageBytes < PAGE_BYTES)
                pageBytes += events.get(to++).size();
            var page = HistoryPage.encode(events.subList(from, to), pageBytes, keyspace.now());
            keyspace.rows().addOwn(RowKeys.ofHistoryPage(history.nextPage()), page);
            history = history.withPage(ROW_BYTES + page.length(), keyspace.now());
        }
        history = trim(keyspace, history,
                history.bytes() - before.bytes()
                        + (isTick ? TRIMMED_BYTES_OF_TICK : TRIMMED_BYTES));
        if (!history.equals(before)) keyspace.rows().editCatalog().history = history;
    }

    private static HistoryExtent trim(ChangedKeyspace keyspace, HistoryExtent extent,
            long bytesMax) {
        var settings = keyspace.catalog().settings();
        var history = extent;
        while (extent.bytes() - history.bytes() < bytesMax
                && history.isTrimDue(keyspace.now(), settings)) {
            var page = HistoryPage.read(keyspace, history.firstPage());
            var dated = history.withFirstMillis(page.millis());
            if (page.last().revision().compareTo(history.goneThrough()) > 0) {
                if (!dated.isTrimDue(keyspace.now(), settings)) return dated;
                var ageless = history.withFirstMillis(HistoryExtent.AGELESS);
                if (!ageless.isTrimDue(keyspace.now(), settings) && page.millis() == HistoryPage
                        .read(keyspace, history.nextPage() - 1).millis())
                    return ageless;
            }
            keyspace.rows().put(RowKeys.ofHistoryPage(history.firstPage()), null);
            history = history.withoutFirstPage(ROW_BYTES + page.content().length(),
                    page.last().revision());
        }
        return history;
    }
}
