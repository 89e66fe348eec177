package org.bellwether.machine.keyspace;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.bellwether.api.Bytes;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.WatchEvent;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.ItemFields;
import org.bellwether.machine.history.HistoryExtent;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.storage.Stamp;

/// One row of a history: consecutive changes of one entry of the log.
///
/// @param last    the position of its last change
/// @param millis  of the entry, as [Stamp#elapsedMillis]
/// @param content the whole row
public record HistoryPage(HistoryPosition last, long millis, Bytes content) {
    /// The row of a page, beside its value.
    static final int ROW_BYTES = 64;
    private static final int HEAD_BYTES = 20;

    /// @param number from [HistoryExtent#firstPage] up to [HistoryExtent#nextPage]
    public static HistoryPage read(Keyspace keyspace, int history, long number) {
        var content = keyspace.required(RowKeys.ofHistoryPage(history, number));
        var in = new FieldReader(content.array());
        return new HistoryPage(ItemFields.readPosition(in), in.i64(), content);
    }

    static FieldWriter encode(List<WatchEvent> events, int bytes, Stamp now) {
        var out = ItemFields.write(new FieldWriter(HEAD_BYTES + bytes), events.getLast().position())
                .i64(now.elapsedMillis());
        for (var event : events)
            ItemFields.write(out, event);
        return out;
    }

    public List<WatchEvent> events() {
        var in = new FieldReader(
                ByteBuffer.wrap(content.array(), HEAD_BYTES, content.length() - HEAD_BYTES));
        var events = new ArrayList<WatchEvent>();
        while (!in.isAtEnd())
            events.add(ItemFields.readEvent(in));
        return events;
    }

    /// Returns the number of the first page with a change behind a position, or the number of the next
    /// page. The search begins at the newest, where most watchers are.
    ///
    /// @param lastOf returns [#last] of a page
    public static long firstAfter(HistoryExtent history, HistoryPosition position,
            LongFunction<HistoryPosition> lastOf) {
        long low = history.firstPage();
        long high = history.nextPage();
        for (long step = 1; low < high; step *= 2) {
            long probe = Math.max(high - step, low + (high - low) / 2);
            if (lastOf.apply(probe).compareTo(position) > 0)
                high = probe;
            else
                low = probe + 1;
            step = Math.min(step, Integer.MAX_VALUE);
        }
        return low;
    }
}
