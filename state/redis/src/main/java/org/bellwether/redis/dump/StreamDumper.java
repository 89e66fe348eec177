package org.bellwether.redis.dump;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.redis.rdb.Listpack;
import org.bellwether.redis.rdb.RdbWriter;
import org.bellwether.redis.stream.StreamContent.Entry;
import org.bellwether.redis.stream.StreamId;
import org.bellwether.redis.stream.StreamSource;
import org.bellwether.redis.toolkit.Words;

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

    private final RdbWriter fields;
    private final Consumer<byte[]> strings;
    private final Consumer<byte[]> raw;
    private final RdbFormat format;

    /// @param strings writes a string to `fields`
    /// @param raw     writes bytes as they are
    StreamDumper(RdbWriter fields, Consumer<byte[]> strings, Consumer<byte[]> raw,
            RdbFormat format) {
        this.fields = fields;
        this.strings = strings;
        this.raw = raw;
        this.format = format;
    }

    /// The number of listpacks comes first, so the entries are read twice.
    ///
    /// @return whether an entry is [ambiguous][#isAmbiguous]
    boolean write(StreamSource stream) {
        var counted = new Packs(_ -> {
        }).of(stream);
        fields.writeNumber(counted.count);
        new Packs(pack -> {
            strings.accept(bytesOf(pack.getFirst().id()));
            strings.accept(packed(pack));
        }).of(stream);
        fields.writeNumber(counted.entries);
        writeId(stream.lastId());
        if (format.isOfRedis7()) {
            writeId(counted.firstId);
            writeId(stream.maxDeletedId());
            fields.writeNumber(stream.entriesAdded());
        }
        var groups = stream.groups();
        fields.writeNumber(groups.size());
        groups.forEach(this::writeGroup);
        return counted.hasAmbiguous;
    }

    /// Whether no encoding of the entry suits all servers; see [Listpack].
    static boolean isAmbiguous(Entry entry) {
        for (var string : entry.fields())
            if (Listpack.isAmbiguous(string)) return true;
        return false;
    }

    /// Divides entries among listpacks.
    private static final class Packs {
        private final Consumer<List<Entry>> receiver;
        private final List<Entry> pack = new ArrayList<>();
        private long bytes;
        long count;
        long entries;
        boolean hasAmbiguous;
        StreamId firstId = StreamId.MIN;

        Packs(Consumer<List<Entry>> receiver) {
            this.receiver = receiver;
        }

        Packs of(StreamSource stream) {
            stream.forEachEntry(entry -> {
                long entryBytes = Words.bytesOf(entry.fields());
                if (pack.size() == PACK_ENTRIES_MAX || bytes + entryBytes > PACK_BYTES_MAX) end();
                if (entries++ == 0) firstId = entry.id();
                hasAmbiguous |= isAmbiguous(entry);
                pack.add(entry);
                bytes += entryBytes;
            });
            end();
            return this;
        }

        private void end() {
            if (pack.isEmpty()) return;
            receiver.accept(pack);
            pack.clear();
            bytes = 0;
            count++;
        }
    }

    private byte[] packed(List<Entry> entries) {
        var first = entries.getFirst();
        var pack = new Listpack(format.hasShortLengths());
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

    private void writeGroup(StreamSource.GroupSource group) {
        strings.accept(group.name());
        writeId(group.lastId());
        if (format.isOfRedis7()) fields.writeNumber(group.entriesRead());
        fields.writeNumber(group.pendingCount());
        group.forEachPending(each -> {
            raw.accept(bytesOf(each.id()));
            fields.writeFixed(each.deliveredMillis());
            fields.writeNumber(each.deliveries());
        });
        var owners = group.owners();
        fields.writeNumber(owners.size());
        for (var owner : owners) {
            strings.accept(owner.name());
            fields.writeFixed(owner.seenMillis());
            fields.writeNumber(owner.pendingCount());
            owner.pending().accept(id -> raw.accept(bytesOf(id)));
        }
    }

    private void writeId(StreamId id) {
        fields.writeNumber(id.millis());
        fields.writeNumber(id.sequence());
    }

    private static byte[] bytesOf(StreamId id) {
        return ByteBuffer.allocate(ID_BYTES).putLong(id.millis()).putLong(id.sequence()).array();
    }
}
