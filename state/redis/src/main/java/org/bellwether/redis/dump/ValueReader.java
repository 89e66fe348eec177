package org.bellwether.redis.dump;

import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.hash.HashField;
import org.bellwether.redis.rdb.Packing;
import org.bellwether.redis.zset.ScoredMember;

/// Reads one value in any of Redis's encodings, and passes on its parts. It holds one packed string at
/// most, so the value may have any size.
final class ValueReader {
    // How a part of a list is stored.
    private static final int PLAIN = 1;
    private static final int PACKED = 2;
    // How a compact hash stores the names of its fields.
    private static final int PACKED_NAMES = 0;
    private static final int PLAIN_NAMES = 1;
    // These stand in the place of the length of a score's text.
    private static final int NOT_A_NUMBER = 253;
    private static final int POSITIVE_INFINITY = 254;
    private static final int NEGATIVE_INFINITY = 255;
    /// The latest date at which a field can expire in Redis.
    private static final long DATE_MILLIS_MAX = (1L << 48) - 1;

    private final ValueInput in;
    private final Consumer<ValuePart> parts;

    ValueReader(ValueInput in, Consumer<ValuePart> parts) {
        this.in = in;
        this.parts = parts;
    }

    /// @throws RdbFormatException if the value is corrupt
    void read(DumpType type) {
        switch (type) {
            case STRING -> parts.accept(new ValuePart.WholeString(in.fields.readString()));
            case LIST -> readEach(ValuePart.ListItem::new);
            case LIST_ZIPLIST -> readPacked(Packing.ZIPLIST, ValuePart.ListItem::new);
            case LIST_OF_ZIPLISTS -> readListParts(Packing.ZIPLIST);
            case LIST_OF_LISTPACKS -> readListParts(Packing.LISTPACK);
            case SET -> readEach(ValuePart.SetItem::new);
            case SET_INTSET -> readPacked(Packing.INTSET, ValuePart.SetItem::new);
            case SET_LISTPACK -> readPacked(Packing.LISTPACK, ValuePart.SetItem::new);
            case ZSET -> readMembers(false);
            case ZSET_WITH_TEXT_SCORES -> readMembers(true);
            case ZSET_ZIPLIST -> readPackedMembers(Packing.ZIPLIST);
            case ZSET_LISTPACK -> readPackedMembers(Packing.LISTPACK);
            case HASH -> readFields(false, 0);
            case EARLY_HASH_WITH_DATES -> readFields(true, 1);
            case HASH_WITH_DATES -> readFields(true, in.fields.readFixed());
            case VALKEY_HASH_WITH_DATES -> readFieldsOfValkey();
            case HASH_ZIPMAP -> readPackedFields(Packing.ZIPMAP, false);
            case HASH_ZIPLIST -> readPackedFields(Packing.ZIPLIST, false);
            case HASH_LISTPACK -> readPackedFields(Packing.LISTPACK, false);
            case EARLY_HASH_LISTPACK_WITH_DATES -> readPackedFields(Packing.LISTPACK, true);
            case HASH_LISTPACK_WITH_DATES -> {
                in.fields.readFixed();
                readPackedFields(Packing.LISTPACK, true);
            }
            case COMPACT_HASH -> readValues(readNames());
            case TEMPLATE_HASH -> readValues(in.template(in.fields.readNumber()));
            case COMPACT_HASH_LISTPACK -> {
                var names = readNames();
                readPackedValues(_ -> names);
            }
            case TEMPLATE_HASH_LISTPACK -> readPackedValues(in::template);
            case STREAM_1, STREAM_2, STREAM_3, STREAM_4, STREAM_5 ->
                new StreamValueReader(in, type, parts).read();
        }
    }

    // Lists and sets.

    private void readEach(Function<byte[], ValuePart> part) {
        for (int left = in.fields.readCount(); left > 0; left--)
            parts.accept(part.apply(in.readElement()));
    }

    private void readPacked(Packing packing, Function<byte[], ValuePart> part) {
        in.readPacked(packing, items -> items.forEach(item -> parts.accept(part.apply(item))));
    }

    private void readListParts(Packing packing) {
        for (int left = in.fields.readCount(); left > 0; left--) {
            long form = packing == Packing.LISTPACK ? in.fields.readNumber() : PACKED;
            require(form == PLAIN || form == PACKED);
            if (form == PLAIN)
                parts.accept(new ValuePart.ListItem(in.readElement()));
            else
                readPacked(packing, ValuePart.ListItem::new);
        }
    }

    // Sorted sets.

    private void readMembers(boolean hasTextScores) {
        for (int left = in.fields.readCount(); left > 0; left--) {
            addMember(in.readElement(), hasTextScores
                    ? readTextScore()
                    : Double.longBitsToDouble(in.fields.readFixed()));
        }
    }

    private double readTextScore() {
        int length = in.fields.readByte();
        return switch (length) {
            case NOT_A_NUMBER -> Double.NaN;
            case POSITIVE_INFINITY -> Double.POSITIVE_INFINITY;
            case NEGATIVE_INFINITY -> Double.NEGATIVE_INFINITY;
            default -> Doubles.parse(in.fields.readBytes(length), in.work);
        };
    }

    private void readPackedMembers(Packing packing) {
        in.readPacked(packing, items -> {
            require(items.size() % 2 == 0);
            for (int i = 0; i < items.size(); i += 2)
                addMember(items.get(i), Doubles.parse(items.get(i + 1), in.work));
        });
    }

    private void addMember(byte[] member, double score) {
        in.check(!Double.isNaN(score));
        if (!Double.isNaN(score))
            parts.accept(new ValuePart.SortedItem(new ScoredMember(member, score)));
    }

    // Hashes. With dates, Redis writes the earliest one first.

    /// A date is 0 for none, and else one more than its distance from the earliest.
    private void readFields(boolean hasDates, long earliest) {
        for (int left = in.fields.readCount(); left > 0; left--) {
            long distance = hasDates ? in.fields.readNumber() : 0;
            long date = distance == 0 ? HashField.NEVER : checkedDate(earliest + distance - 1);
            addField(in.readElement(), in.readElement(), date);
        }
    }

    /// A date follows its value, and is -1 for none.
    private void readFieldsOfValkey() {
        for (int left = in.fields.readCount(); left > 0; left--) {
            var name = in.readElement();
            var value = in.readElement();
            long date = in.fields.readFixed();
            in.check(date >= -1);
            addField(name, value, date == -1 ? HashField.NEVER : Math.min(date, DATE_MILLIS_MAX));
        }
    }

    private void readPackedFields(Packing packing, boolean hasDates) {
        in.readPacked(packing, items -> addFields(items, hasDates));
    }

    private void addFields(List<byte[]> items, boolean hasDates) {
        int itemsEach = hasDates ? 3 : 2;
        require(items.size() % itemsEach == 0);
        for (int i = 0; i < items.size(); i += itemsEach) {
            long date = hasDates ? ValueInput.integer(items.get(i + 2)) : 0;
            addField(items.get(i), items.get(i + 1),
                    date == 0 ? HashField.NEVER : checkedDate(date));
        }
    }

    private List<byte[]> readNames() {
        var names = new ArrayList<byte[]>();
        long form = in.fields.readNumber();
        if (form == PACKED_NAMES) {
            in.readPacked(Packing.LISTPACK, names::addAll);
        } else {
            require(form == PLAIN_NAMES);
            for (int left = in.fields.readCount(); left > 0; left--)
                names.add(in.readElement());
        }
        return names;
    }

    private void readValues(List<byte[]> names) {
        for (var name : names)
            addField(name, in.readElement(), HashField.NEVER);
    }

    /// The ID of the template precedes the values.
    private void readPackedValues(LongFunction<List<byte[]>> templates) {
        in.readPacked(Packing.LISTPACK, items -> {
            require(!items.isEmpty());
            var names = templates.apply(ValueInput.integer(items.getFirst()));
            require(names.size() == items.size() - 1);
            for (int i = 0; i < names.size(); i++)
                addField(names.get(i), items.get(i + 1), HashField.NEVER);
        });
    }

    private void addField(byte[] name, byte[] value, long date) {
        parts.accept(new ValuePart.HashItem(new HashField(name, value, date)));
    }

    private long checkedDate(long millis) {
        in.check(millis >= 0 && millis <= DATE_MILLIS_MAX);
        return millis;
    }
}
