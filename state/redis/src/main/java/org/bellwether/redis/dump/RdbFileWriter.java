package org.bellwether.redis.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.TreeReader;
import org.bellwether.redis.collection.HashOrder;
import org.bellwether.redis.hash.HashField;
import org.bellwether.redis.hash.StoredHash;
import org.bellwether.redis.rdb.RdbWriter;
import org.bellwether.redis.toolkit.Words;
import org.bellwether.redis.zset.ScoredMember;
import org.bellwether.redis.zset.StoredSortedSet;

/// Writes an RDB file in parts, so neither the file nor a collection need fit into memory.
public final class RdbFileWriter {
    static final byte[] BY_SCORE = {StoredSortedSet.BY_SCORE};

    private static final int PART_BYTES = 64 * 1024;
    private static final Pattern VALKEY_NAME = Pattern.compile("(?<![\\w.])server\\s*\\.\\s*\\w");

    private final RdbFormat format;
    private final Consumer<byte[]> receiver;
    private final RdbWriter out = new RdbWriter();
    private int database = -1;
    private final Map<RdbOmission, Long> omissions = new EnumMap<>(RdbOmission.class);

    public RdbFileWriter(RdbFormat format, Consumer<byte[]> receiver) {
        this.format = format;
        this.receiver = receiver;
        out.writeBytes(format.header.getBytes(ISO_8859_1));
    }

    public void writeFunctions(Bytes code) {
        if (!format.isOfRedis7()) {
            omit(RdbOmission.LIBRARIES, 1);
            return;
        }
        if (!format.isOfValkey() && VALKEY_NAME.matcher(code.toUtf8()).find())
            omit(RdbOmission.VALKEY_NAME, 1);
        out.writeByte(RdbFileReader.FUNCTION);
        writeString(code.array());
    }

    public void writeKey(int inDatabase, Bytes key, RawValue value) {
        writeKey(inDatabase, key, value, Versioned.NEVER);
    }

    /// @param latestMillis a date at which the key expires, unless it does earlier
    public void writeKey(int inDatabase, Bytes key, RawValue value, long latestMillis) {
        place(inDatabase, value.expires() && (latestMillis == Versioned.NEVER
                || value.expiresMillis() < latestMillis) ? value.expiresMillis() : latestMillis);

        switch (value.type()) {
            case STRING -> {
                begin(DumpType.STRING, key);
                writeString(value.string());
            }
            case LIST -> writeAll(DumpType.LIST, key, value.tree(), Element::value);
            case SET ->
                writeAll(DumpType.SET, key, value.tree(), each -> HashOrder.name(each.key()));
            case ZSET -> writeSortedSet(key, value.tree());
            case HASH -> writeHash(key, value.tree());
            case STREAM -> {
                begin(format.isOfRedis7() ? DumpType.STREAM_2 : DumpType.STREAM_1, key);
                var dumper = new StreamDumper(out, this::writeString, this::writeBytes, format);
                if (dumper.write(value.stream()) && !format.hasShortLengths())
                    omit(RdbOmission.AMBIGUOUS_STREAMS, 1);
                if (value.stream().remembersMessages()) omit(RdbOmission.MESSAGES, 1);
            }
        }
    }

    /// The caller then writes so many strings of a list, or members of a sorted set.
    void beginCollection(Location key, DumpType type, long expiresMillis, long size) {
        place(key.database(), expiresMillis);
        begin(type, key.key());
        out.writeNumber(size);
    }

    private void place(int inDatabase, long expiresMillis) {
        if (inDatabase != database) {
            out.writeByte(RdbFileReader.DATABASE);
            out.writeNumber(inDatabase);
            database = inDatabase;
        }
        if (expiresMillis != Versioned.NEVER) {
            out.writeByte(RdbFileReader.DATE_MILLIS);
            out.writeFixed(expiresMillis);
        }
    }

    /// Counts what the file lacks.
    public void omit(RdbOmission what, long count) {
        if (count > 0) omissions.merge(what, count, Long::sum);
    }

    public long omitted(RdbOmission what) {
        return omissions.getOrDefault(what, 0L);
    }

    /// Redis ignores attributes that it does not know.
    public void writeAttribute(String name, String value) {
        out.writeByte(RdbFileReader.ATTRIBUTE);
        Words.of(name, value).forEach(out::writeString);
    }

    public void finish() {
        omissions.forEach((what, count) -> writeAttribute(what.attribute(), count.toString()));
        out.writeByte(RdbFileReader.END);
        out.writeChecksum();
        receiver.accept(out.take());
    }

    private void begin(DumpType type, Bytes key) {
        out.writeByte(type.code);
        writeString(key.array());
    }

    /// A large string is not copied whole.
    void writeString(byte[] string) {
        out.writeNumber(string.length);
        int at = 0;
        do {
            writeBytes(string.length <= PART_BYTES
                    ? string
                    : Arrays.copyOfRange(string, at, Math.min(string.length, at + PART_BYTES)));
            at += PART_BYTES;
        } while (at < string.length);
    }

    private void writeBytes(byte[] bytes) {
        out.writeBytes(bytes);
        if (out.length() >= PART_BYTES) receiver.accept(out.take());
    }

    private void writeAll(DumpType type, Bytes key, TreeReader tree,
            Function<Element, byte[]> item) {
        begin(type, key);
        out.writeNumber(tree.size());
        tree.forEach(0, tree.size(), each -> writeString(item.apply(each)));
    }

    private void writeSortedSet(Bytes key, TreeReader tree) {
        begin(DumpType.ZSET, key);
        out.writeNumber(tree.count(BY_SCORE));
        writeMembers(tree);
    }

    void writeMembers(TreeReader set) {
        set.forEach(BY_SCORE, element -> writeMember(StoredSortedSet.memberIn(element)));
    }

    void writeMember(ScoredMember member) {
        writeString(member.member());
        out.writeFixed(Double.doubleToRawLongBits(member.score()));
    }

    private void writeHash(Bytes key, TreeReader tree) {
        byte[] fields = {StoredHash.FIELDS};
        long earliest = StoredHash.earliestDate(tree);
        var type = earliest == HashField.NEVER || !format.hasFieldDates()
                ? DumpType.HASH
                : format.isOfValkey()
                        ? DumpType.VALKEY_HASH_WITH_DATES
                        : DumpType.HASH_WITH_DATES;
        if (earliest != HashField.NEVER && type == DumpType.HASH) omit(RdbOmission.FIELD_DATES, 1);
        begin(type, key);
        if (type == DumpType.HASH_WITH_DATES) out.writeFixed(earliest);
        out.writeNumber(tree.count(fields));
        tree.forEach(fields, element -> {
            var field = StoredHash.fieldIn(element);
            if (type == DumpType.HASH_WITH_DATES)
                out.writeNumber(field.expires() ? field.expiresMillis() - earliest + 1 : 0);
            writeString(field.name());
            writeString(field.value());
            if (type == DumpType.VALKEY_HASH_WITH_DATES)
                out.writeFixed(field.expires() ? field.expiresMillis() : -1);
        });
    }
}
