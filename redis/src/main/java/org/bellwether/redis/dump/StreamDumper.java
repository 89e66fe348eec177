package org.bellwether.redis.dump;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.rdb.Listpack;
import org.bellwether.redis.stream.StreamContent;
import org.bellwether.redis.stream.StreamContent.Entry;
import org.bellwether.redis.stream.StreamContent.Group;
import org.bellwether.redis.stream.StreamContent.Pending;
import org.bellwether.redis.stream.StreamId;

/// Writes a stream as Redis 7.0 does: listpacks of entries, the counters, and the groups.
///
/// A listpack follows the ID of its first entry. It has the numbers of live and of deleted entries,
/// the number and names of the common fields, and a 0. Each entry then has its flags, the distance
/// of both parts of its ID from the first ID, its fields or only their values, and the number of
/// these items.
final class StreamDumper {
    // The flags of an entry.
    static final int DELETED = 1;
    static final int HAS_COMMON_FIELDS = 2;
    /// The flags and the ID of an entry.
    static final int HEAD_ITEMS = 3;
    static final int ID_BYTES = 2 * Long.BYTES;

    /// Redis's defaults for `stream-node-max-entries` and `stream-node-max-bytes`.
    private static final int PACK_ENTRIES_MAX = 100;
    private static final int PACK_BYTES_MAX = 4096;
    private static final int ENTRY_STEPS = 5;
    /// To sort one pending entry, and to write it twice.
    private static final int PENDING_STEPS = 20;

    private final Invocation call;
    private final PayloadOutput out;

    StreamDumper(Invocation call, PayloadOutput out) {
        this.call = call;
        this.out = out;
    }

    void write(Bytes key) {
        var stream = StreamContent.of(call,
                requireNonNull(call.keys().find(key, ValueType.STREAM)));
        var entries = stream.entries();
        var packs = partition(entries);
        out.writeType(DumpType.STREAM_2);
        out.fields.writeNumber(packs.size());
        for (var pack : packs) {
            out.writeString(bytesOf(pack.getFirst().id()));
            out.writeString(packed(pack));
        }
        out.fields.writeNumber(entries.size());
        writeId(stream.lastId());
        writeId(entries.isEmpty() ? StreamId.MIN : entries.getFirst().id());
        writeId(stream.maxDeletedId());
        out.fields.writeNumber(stream.entriesAdded());
        out.fields.writeNumber(stream.groups().size());
        stream.groups().forEach(this::writeGroup);
    }

    private List<List<Entry>> partition(List<Entry> entries) {
        var packs = new ArrayList<List<Entry>>();
        long bytes = 0;
        for (var entry : entries) {
            long entryBytes = bytesOf(entry.fields());
            call.work().add(ENTRY_STEPS + entry.fields().size());
            call.work().addBytes(entryBytes);
            if (packs.isEmpty() || packs.getLast().size() == PACK_ENTRIES_MAX
                    || bytes + entryBytes > PACK_BYTES_MAX) {
                packs.add(new ArrayList<>());
                bytes = 0;
            }
            packs.getLast().add(entry);
            bytes += entryBytes;
        }
        return packs;
    }

    static long bytesOf(List<byte[]> fields) {
        long bytes = 0;
        for (var field : fields)
            bytes += field.length;
        return bytes;
    }

    private static byte[] packed(List<Entry> entries) {
        var first = entries.getFirst();
        var pack = new Listpack();
        pack.add(entries.size());
        pack.add(0);
        pack.add(first.fields().size() / 2);
        for (int i = 0; i < first.fields().size(); i += 2)
            pack.add(first.fields().get(i));
        pack.add(0);
        for (var entry : entries) {
            var fields = entry.fields();
            boolean isCommon = haveSameNames(first.fields(), fields);
            pack.add(isCommon ? HAS_COMMON_FIELDS : 0);
            pack.add(entry.id().millis() - first.id().millis());
            pack.add(entry.id().sequence() - first.id().sequence());
            if (!isCommon) pack.add(fields.size() / 2);
            for (int i = 0; i < fields.size(); i += 2) {
                if (!isCommon) pack.add(fields.get(i));
                pack.add(fields.get(i + 1));
            }
            pack.add(HEAD_ITEMS + (isCommon ? fields.size() / 2 : 1L + fields.size()));
        }
        return pack.toArray();
    }

    private static boolean haveSameNames(List<byte[]> one, List<byte[]> other) {
        if (one.size() != other.size()) return false;
        for (int i = 0; i < one.size(); i += 2) {
            if (!Arrays.equals(one.get(i), other.get(i))) return false;
        }
        return true;
    }

    private void writeGroup(Group group) {
        out.writeString(group.name());
        writeId(group.lastId());
        out.fields.writeNumber(group.entriesRead());
        var pending = new ArrayList<Pending>();
        group.consumers().forEach(consumer -> pending.addAll(consumer.pending()));
        call.work().add((long) PENDING_STEPS * pending.size());
        pending.sort(Comparator.comparing(Pending::id));
        out.fields.writeNumber(pending.size());
        for (var each : pending) {
            out.fields.writeBytes(bytesOf(each.id()));
            out.fields.writeFixed(each.deliveredMillis());
            out.fields.writeNumber(each.deliveries());
        }
        out.fields.writeNumber(group.consumers().size());
        for (var consumer : group.consumers()) {
            out.writeString(consumer.name());
            out.fields.writeFixed(consumer.seenMillis());
            out.fields.writeNumber(consumer.pending().size());
            consumer.pending().forEach(each -> out.fields.writeBytes(bytesOf(each.id())));
        }
    }

    private void writeId(StreamId id) {
        out.fields.writeNumber(id.millis());
        out.fields.writeNumber(id.sequence());
    }

    private static byte[] bytesOf(StreamId id) {
        return ByteBuffer.allocate(ID_BYTES).putLong(id.millis()).putLong(id.sequence()).array();
    }
}
