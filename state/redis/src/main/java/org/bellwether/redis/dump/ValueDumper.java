package org.bellwether.redis.dump;

import static java.util.Objects.requireNonNull;

import java.util.LongSummaryStatistics;
import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.hash.HashField;
import org.bellwether.redis.hash.StoredHash;
import org.bellwether.redis.rdb.RdbWriter;
import org.bellwether.redis.set.StoredSet;
import org.bellwether.redis.stream.StreamContent;
import org.bellwether.redis.toolkit.Words;
import org.bellwether.redis.zset.StoredSortedSet;

/// Writes the value of one key in the simplest encoding of its type. Redis packs a small collection
/// itself when it loads one.
final class ValueDumper {
    /// The version of Redis 7.4, the first whose fields can expire.
    private static final int VERSION_WITH_DATES = 12;
    private static final int ENTRY_STEPS = 5;
    /// To sort one pending entry, and to write it twice.
    private static final int PENDING_STEPS = 20;

    private final Invocation call;
    private final Bytes key;
    private final PayloadOutput out;
    private int version = RdbWriter.VERSION;

    private ValueDumper(Invocation call, Bytes key) {
        this.call = call;
        this.key = key;
        this.out = new PayloadOutput(call);
    }

    /// Replies with the payload for a key that holds this type.
    static void reply(Invocation call, Bytes key, ValueType type) {
        var dumper = new ValueDumper(call, key);
        switch (type) {
            case STRING -> dumper.writeString();
            case LIST -> dumper.writeList();
            case SET -> dumper.writeSet();
            case ZSET -> dumper.writeSortedSet();
            case HASH -> dumper.writeHash();
            case STREAM -> dumper.writeStream();
        }
        dumper.out.finish(dumper.version);
    }

    private void writeString() {
        out.writeType(DumpType.STRING);
        out.writeString(requireNonNull(call.keys().string(key)).array());
    }

    private void writeList() {
        var list = requireNonNull(call.keys().find(key, ValueType.LIST)).tree();
        out.writeType(DumpType.LIST);
        out.fields.writeNumber(list.size());
        for (var cursor = list.at(0); cursor.isValid(); cursor.next())
            out.writeString(cursor.value());
    }

    private void writeSet() {
        var set = StoredSet.of(call, key);
        out.writeType(DumpType.SET);
        out.fields.writeNumber(set.size());
        set.forEach(out::writeString);
    }

    private void writeSortedSet() {
        var set = requireNonNull(StoredSortedSet.find(call, key));
        out.writeType(DumpType.ZSET);
        out.fields.writeNumber(set.size());
        // Redis loads the highest score first most quickly.
        set.iterator(set.all(), true).forEachRemaining(each -> {
            out.writeString(each.member());
            out.fields.writeFixed(Double.doubleToRawLongBits(each.score()));
        });
    }

    private void writeStream() {
        var stream = StreamContent.of(call,
                requireNonNull(call.keys().find(key, ValueType.STREAM)));
        for (var entry : stream.entries()) {
            call.work().add(ENTRY_STEPS + entry.fields().size());
            call.work().addBytes(Words.bytesOf(entry.fields()));
        }
        for (var group : stream.groups())
            call.work().add(PENDING_STEPS * group.pendingCount());
        out.writeType(DumpType.STREAM_2);
        new StreamDumper(out.fields, out::writeString, out.fields::writeBytes, RdbFormat.REDIS_7_0)
                .write(stream);
    }

    /// The header needs the number of fields and the earliest date, so the hash is read twice. The rules count one reading.
    private void writeHash() {
        var dates = new LongSummaryStatistics();
        StoredHash.of(call, key).forEach(field -> dates.accept(field.expiresMillis()));
        long earliest = dates.getMin();
        boolean hasDates = earliest != HashField.NEVER;
        out.writeType(hasDates ? DumpType.HASH_WITH_DATES : DumpType.HASH);
        if (hasDates) {
            version = VERSION_WITH_DATES;
            out.fields.writeFixed(earliest);
        }
        out.fields.writeNumber(dates.getCount());
        StoredHash.of(call.uncounted(), key).forEach(field -> {
            if (hasDates)
                out.fields.writeNumber(field.expires() ? field.expiresMillis() - earliest + 1 : 0);
            out.writeString(field.name());
            out.writeString(field.value());
        });
    }
}
