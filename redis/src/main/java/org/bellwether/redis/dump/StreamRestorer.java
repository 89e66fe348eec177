package org.bellwether.redis.dump;

import static org.bellwether.redis.dump.StreamDumper.ID_BYTES;
import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Refusal;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.scope.RefusalException;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.rdb.Packing;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.stream.StreamContent;
import org.bellwether.redis.stream.StreamContent.Consumer;
import org.bellwether.redis.stream.StreamContent.Entry;
import org.bellwether.redis.stream.StreamContent.Group;
import org.bellwether.redis.stream.StreamContent.Pending;
import org.bellwether.redis.stream.StreamId;

/// Reads one stream in the format that [StreamDumper] describes, or in that of Redis 5 or 7.2.
final class StreamRestorer {
    /// See [Group#entriesRead].
    private static final long UNKNOWN = -1;
    private static final int PENDING_STEPS = 10;
    // The objects of each, with those of its elements in the tree.
    private static final int ENTRY_OBJECTS = 7;
    private static final int PENDING_OBJECTS = 11;

    private final Invocation call;
    private final PayloadInput in;
    /// Whether the payload has the counters of Redis 7.0.
    private final boolean hasCounters;
    private final boolean hasActiveTimes;
    private final List<Entry> entries = new ArrayList<>();
    /// The ID of the last restored entry.
    private StreamId previousId = StreamId.MIN;

    StreamRestorer(Invocation call, PayloadInput in, DumpType type) {
        this.call = call;
        this.in = in;
        this.hasCounters = type != DumpType.STREAM_1;
        this.hasActiveTimes = type == DumpType.STREAM_3;
    }

    void restore(Bytes key) {
        for (int left = in.fields.readCount(); left > 0; left--)
            readPack(idIn(in.fields.readString()), in.readPacked(Packing.LISTPACK).listIterator());
        require(in.fields.readNumber() == entries.size());
        var lastId = readId();
        // Skips the ID of the first entry.
        if (hasCounters) readId();
        var maxDeletedId = hasCounters ? readId() : StreamId.MIN;
        long entriesAdded = hasCounters ? in.fields.readNumber() : entries.size();
        var groups = new ArrayList<Group>();
        for (int left = in.fields.readCount(); left > 0; left--)
            groups.add(readGroup(lastId));
        new StreamContent(entries, lastId, maxDeletedId, entriesAdded, groups).storeIn(call,
                call.keys().replace(key, ValueType.STREAM));
    }

    // Entries.

    private void readPack(StreamId base, ListIterator<byte[]> items) {
        int entriesBefore = entries.size();
        long live = nextNumber(items);
        long deleted = nextNumber(items);
        var commonNames = new ArrayList<byte[]>();
        for (long left = nextNumber(items); left != 0; left--)
            commonNames.add(next(items));
        require(nextNumber(items) == 0);
        long found = 0;
        for (; items.hasNext(); found++)
            readEntry(base, commonNames, items);
        require(live == entries.size() - entriesBefore && deleted == found - live);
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
        checkSize(fields);
        entries.add(new Entry(id, fields));
    }

    /// An entry is at most as large as `XADD` can make it. Entries share the names of their fields
    /// in a payload, so they may take far more memory than it.
    private void checkSize(List<byte[]> fields) {
        long bytes = StreamDumper.bytesOf(fields);
        int bytesMax = call.hasNewRules()
                ? Limits.WRITE_BYTES_MAX
                : call.limits().batchBytesMax();
        if (bytes > bytesMax)
            throw new RefusalException(new Refusal.OverLimit("entry", bytes, bytesMax, "bytes"));
        call.work().hold(ENTRY_OBJECTS, bytes + (long) Long.BYTES * fields.size());
    }

    private static byte[] next(ListIterator<byte[]> items) {
        require(items.hasNext());
        return items.next();
    }

    private static long nextNumber(ListIterator<byte[]> items) {
        return PayloadInput.integer(next(items));
    }

    // Groups.

    private Group readGroup(StreamId streamLastId) {
        var name = in.readElement();
        var lastId = readId();
        long entriesRead = hasCounters ? in.fields.readNumber() : countTo(lastId, streamLastId);
        var unowned = new TreeMap<StreamId, Pending>();
        for (int left = in.fields.readCount(); left > 0; left--) {
            call.work().add(PENDING_STEPS);
            call.work().hold(PENDING_OBJECTS, 0);
            var pending = new Pending(idIn(in.fields.readBytes(ID_BYTES)), in.fields.readFixed(),
                    in.fields.readNumber());
            require(unowned.put(pending.id(), pending) == null);
        }
        var consumers = new ArrayList<Consumer>();
        for (int left = in.fields.readCount(); left > 0; left--)
            consumers.add(readConsumer(unowned));
        require(unowned.isEmpty());
        return new Group(name, lastId, entriesRead, consumers);
    }

    /// Returns the number of entries up to an ID. As in Redis, it is known only at the ends.
    private long countTo(StreamId id, StreamId streamLastId) {
        if (entries.isEmpty() || id.equals(streamLastId)) return entries.size();
        int order = id.compareTo(entries.getFirst().id());
        return order < 0 ? 0 : order == 0 ? 1 : UNKNOWN;
    }

    /// @param unowned the group's pending entries, from which it removes those of the consumer
    private Consumer readConsumer(Map<StreamId, Pending> unowned) {
        var name = in.readElement();
        long seenMillis = in.fields.readFixed();
        if (hasActiveTimes) in.fields.readFixed();
        var owned = new ArrayList<Pending>();
        for (int left = in.fields.readCount(); left > 0; left--) {
            var pending = unowned.remove(idIn(in.fields.readBytes(ID_BYTES)));
            if (pending == null) throw new RdbFormatException();
            owned.add(pending);
        }
        return new Consumer(name, seenMillis, owned);
    }

    private StreamId readId() {
        return new StreamId(in.fields.readNumber(), in.fields.readNumber());
    }

    private static StreamId idIn(byte[] bytes) {
        require(bytes.length == ID_BYTES);
        var buffer = ByteBuffer.wrap(bytes);
        return new StreamId(buffer.getLong(), buffer.getLong());
    }
}
