package org.bellwether.redis.dump;

import static org.bellwether.redis.dump.StreamDumper.ID_BYTES;
import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.ListIterator;
import java.util.function.Consumer;
import org.bellwether.redis.rdb.Packing;
import org.bellwether.redis.stream.StreamContent;
import org.bellwether.redis.stream.StreamId;

/// Reads one stream in the format that [StreamDumper] describes, or in that of another version of
/// Redis. Each version adds fields to the one before.
final class StreamValueReader {
    private static final long UNKNOWN = -1;

    private final ValueInput in;
    private final DumpType type;
    private final Consumer<ValuePart> parts;
    private long entries;
    private StreamId firstId = StreamId.MIN;
    private StreamId previousId = StreamId.MIN;

    StreamValueReader(ValueInput in, DumpType type, Consumer<ValuePart> parts) {
        this.in = in;
        this.type = type;
        this.parts = parts;
    }

    private boolean isAtLeast(DumpType other) {
        return type.code >= other.code;
    }

    void read() {
        for (int left = in.fields.readCount(); left > 0; left--) {
            var base = idIn(in.fields.readString());
            in.readPacked(Packing.LISTPACK, items -> readPack(base, items.listIterator()));
        }
        require(in.fields.readNumber() == entries || in.correctsCounters());
        var lastId = readId();
        boolean hasCounters = isAtLeast(DumpType.STREAM_2);
        // Skips the ID of the first entry.
        if (hasCounters) readId();
        var maxDeletedId = hasCounters ? readId() : StreamId.MIN;
        long added = hasCounters ? in.fields.readNumber() : entries;
        if (in.correctsCounters()) {
            lastId = Collections.max(List.of(lastId, previousId));
            added = Math.max(added, entries);
        }
        parts.accept(new ValuePart.StreamEnd(lastId, maxDeletedId, added));
        for (int left = in.fields.readCount(); left > 0; left--)
            readGroup(lastId);
        if (isAtLeast(DumpType.STREAM_4)) readMessages();
    }

    // Entries.

    private void readPack(StreamId base, ListIterator<byte[]> items) {
        long entriesBefore = entries;
        long live = nextNumber(items);
        long deleted = nextNumber(items);
        var commonNames = new ArrayList<byte[]>();
        for (long left = nextNumber(items); left != 0; left--)
            commonNames.add(next(items));
        require(nextNumber(items) == 0);
        long found = 0;
        for (; items.hasNext(); found++)
            readEntry(base, commonNames, items);
        require(live == entries - entriesBefore && deleted == found - live);
    }

    private void readEntry(StreamId base, List<byte[]> commonNames, ListIterator<byte[]> items) {
        int start = items.nextIndex();
        long flags = nextNumber(items);
        var id = new StreamId(base.millis() + nextNumber(items),
                base.sequence() + nextNumber(items));
        boolean isCommon = (flags & StreamDumper.HAS_COMMON_FIELDS) != 0;
        long pairs = isCommon ? commonNames.size() : nextNumber(items);
        var fields = new ArrayList<byte[]>();
        for (int i = 0; i < pairs; i++) {
            fields.add(isCommon ? commonNames.get(i) : next(items));
            fields.add(next(items));
        }
        int itemCount = items.nextIndex() - start;
        require(pairs > 0 && nextNumber(items) == itemCount);
        if ((flags & StreamDumper.DELETED) != 0) return;
        require(id.compareTo(previousId) > 0);
        previousId = id;
        if (entries++ == 0) firstId = id;
        parts.accept(new ValuePart.StreamItem(new StreamContent.Entry(id, fields)));
    }

    private static byte[] next(ListIterator<byte[]> items) {
        require(items.hasNext());
        return items.next();
    }

    private static long nextNumber(ListIterator<byte[]> items) {
        return ValueInput.integer(next(items));
    }

    // Groups.

    private void readGroup(StreamId streamLastId) {
        var name = in.readElement();
        var lastId = readId();
        parts.accept(new ValuePart.GroupStart(name, lastId,
                isAtLeast(DumpType.STREAM_2)
                        ? in.fields.readNumber()
                        : countTo(lastId, streamLastId)));
        int pending = in.fields.readCount();
        for (int left = pending; left > 0; left--) {
            in.onPending();
            parts.accept(new ValuePart.Delivered(new StreamContent.Pending(readRawId(),
                    in.fields.readFixed(), in.fields.readNumber())));
        }
        for (int left = in.fields.readCount(); left > 0; left--)
            pending -= readConsumer();
        // The entries that `XNACK` has released.
        for (int left = isAtLeast(DumpType.STREAM_5)
                ? in.fields.readCount()
                : 0; left > 0; left--) {
            readRawId();
            pending--;
        }
        in.check(pending == 0);
    }

    /// Returns the number of entries up to an ID. As in Redis, it is known only at the ends.
    private long countTo(StreamId id, StreamId streamLastId) {
        if (entries == 0 || id.equals(streamLastId)) return entries;
        int order = id.compareTo(firstId);
        return order < 0 ? 0 : order == 0 ? 1 : UNKNOWN;
    }

    /// Returns the number of its pending entries.
    private int readConsumer() {
        var name = in.readElement();
        long seenMillis = in.fields.readFixed();
        parts.accept(new ValuePart.ConsumerStart(name, seenMillis,
                isAtLeast(DumpType.STREAM_3) ? in.fields.readFixed() : seenMillis));
        int owned = in.fields.readCount();
        for (int left = owned; left > 0; left--)
            parts.accept(new ValuePart.Owned(readRawId()));
        return owned;
    }

    /// Reads what `XADD … IDMP` has left: two settings, the producers, and two counters.
    private void readMessages() {
        parts.accept(new ValuePart.MessageSettings(in.fields.readNumber(), in.fields.readNumber()));
        for (int producers = in.fields.readCount(); producers > 0; producers--) {
            var producer = in.readElement();
            for (int left = in.fields.readCount(); left > 0; left--) {
                parts.accept(new ValuePart.KnownMessage(
                        new StreamContent.Message(producer, in.readElement(), readId())));
            }
        }
        in.fields.readNumber();
        in.fields.readNumber();
    }

    private StreamId readId() {
        return new StreamId(in.fields.readNumber(), in.fields.readNumber());
    }

    private StreamId readRawId() {
        return idIn(in.fields.readBytes(ID_BYTES));
    }

    private static StreamId idIn(byte[] bytes) {
        require(bytes.length == ID_BYTES);
        var buffer = ByteBuffer.wrap(bytes);
        return new StreamId(buffer.getLong(), buffer.getLong());
    }
}
