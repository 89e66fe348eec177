package org.bellwether.redis.dump;

import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.hash.HashField;
import org.bellwether.redis.hash.StoredHash;
import org.bellwether.redis.list.ListElements;
import org.bellwether.redis.rdb.Packing;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.set.StoredSet;
import org.bellwether.redis.zset.ScoredMember;
import org.bellwether.redis.zset.StoredSortedSet;

/// Gives one key the value in a payload. It always checks all of the payload, as Redis does with
/// `sanitize-dump-payload yes`.
final class ValueRestorer {
    // How a part of a list is stored.
    private static final int PLAIN = 1;
    private static final int PACKED = 2;

    // These stand in the place of the length of a score's text.
    private static final int NOT_A_NUMBER = 253;
    private static final int POSITIVE_INFINITY = 254;
    private static final int NEGATIVE_INFINITY = 255;

    /// The latest date at which a field can expire in Redis.
    private static final long DATE_MILLIS_MAX = (1L << 48) - 1;

    private final Invocation call;
    private final Bytes key;
    private final PayloadInput in;

    ValueRestorer(Invocation call, Bytes key, PayloadInput in) {
        this.call = call;
        this.key = key;
        this.in = in;
    }

    /// @throws RdbFormatException if the payload is damaged
    void restore() {
        var type = DumpType.of(in.fields.readByte());
        switch (type) {
            case STRING -> StringValue.replace(call, key, in.fields.readString());
            case LIST -> storeList(in.readElements());
            case LIST_ZIPLIST -> storeList(in.readPacked(Packing.ZIPLIST));
            case LIST_OF_ZIPLISTS -> storeList(readListParts(Packing.ZIPLIST));
            case LIST_OF_LISTPACKS -> storeList(readListParts(Packing.LISTPACK));
            case SET -> storeSet(in.readElements());
            case SET_INTSET -> storeSet(in.readPacked(Packing.INTSET));
            case SET_LISTPACK -> storeSet(in.readPacked(Packing.LISTPACK));
            case ZSET -> storeSortedSet(readMembers(false));
            case ZSET_WITH_TEXT_SCORES -> storeSortedSet(readMembers(true));
            case ZSET_ZIPLIST -> storeSortedSet(readPackedMembers(Packing.ZIPLIST));
            case ZSET_LISTPACK -> storeSortedSet(readPackedMembers(Packing.LISTPACK));
            case HASH -> storeHash(readFields(false));
            case HASH_WITH_DATES -> storeHash(readFields(true));
            case HASH_ZIPMAP -> storeHash(readPackedFields(Packing.ZIPMAP, false));
            case HASH_ZIPLIST -> storeHash(readPackedFields(Packing.ZIPLIST, false));
            case HASH_LISTPACK -> storeHash(readPackedFields(Packing.LISTPACK, false));
            case HASH_LISTPACK_WITH_DATES -> storeHash(readPackedFields(Packing.LISTPACK, true));
            case STREAM_1, STREAM_2, STREAM_3 -> new StreamRestorer(call, in, type).restore(key);
        }
    }

    // Lists and sets.

    private List<byte[]> readListParts(Packing packing) {
        var elements = new ArrayList<byte[]>();
        for (int left = in.fields.readCount(); left > 0; left--) {
            long form = packing == Packing.LISTPACK ? in.fields.readNumber() : PACKED;
            require(form == PLAIN || form == PACKED);
            elements.addAll(form == PLAIN ? List.of(in.readElement()) : in.readPacked(packing));
        }
        return elements;
    }

    private void storeList(List<byte[]> elements) {
        require(!elements.isEmpty());
        ListElements.store(call, key, elements);
    }

    private void storeSet(List<byte[]> members) {
        require(!members.isEmpty() && StoredSet.store(call, key, members));
    }

    // Sorted sets.

    private List<ScoredMember> readMembers(boolean hasTextScores) {
        var members = new ArrayList<ScoredMember>();
        for (int left = in.fields.readCount(); left > 0; left--) {
            members.add(scored(in.readElement(), hasTextScores
                    ? readTextScore()
                    : Double.longBitsToDouble(in.fields.readFixed())));
        }
        return members;
    }

    private double readTextScore() {
        int length = in.fields.readByte();
        return switch (length) {
            case NOT_A_NUMBER -> Double.NaN;
            case POSITIVE_INFINITY -> Double.POSITIVE_INFINITY;
            case NEGATIVE_INFINITY -> Double.NEGATIVE_INFINITY;
            default -> Doubles.parse(in.fields.readBytes(length), call.work());
        };
    }

    private List<ScoredMember> readPackedMembers(Packing packing) {
        var items = in.readPacked(packing);
        require(items.size() % 2 == 0);
        var members = new ArrayList<ScoredMember>();
        for (int i = 0; i < items.size(); i += 2)
            members.add(scored(items.get(i), Doubles.parse(items.get(i + 1), call.work())));
        return members;
    }

    private static ScoredMember scored(byte[] member, double score) {
        require(!Double.isNaN(score));
        return new ScoredMember(member, score);
    }

    private void storeSortedSet(List<ScoredMember> members) {
        require(!members.isEmpty() && StoredSortedSet.replace(call, key, members));
    }

    // Hashes. With dates, the earliest one comes first.

    /// A date is 0 for none, and else one more than its distance from the earliest.
    private List<HashField> readFields(boolean hasDates) {
        long earliest = hasDates ? in.fields.readFixed() : 0;
        var fields = new ArrayList<HashField>();
        for (int left = in.fields.readCount(); left > 0; left--) {
            long distance = hasDates ? in.fields.readNumber() : 0;
            long date = distance == 0 ? HashField.NEVER : checkedDate(earliest + distance - 1);
            fields.add(new HashField(in.readElement(), in.readElement(), date));
        }
        return fields;
    }

    private List<HashField> readPackedFields(Packing packing, boolean hasDates) {
        if (hasDates) in.fields.readFixed();
        var items = in.readPacked(packing);
        int itemsEach = hasDates ? 3 : 2;
        require(items.size() % itemsEach == 0);
        var fields = new ArrayList<HashField>();
        for (int i = 0; i < items.size(); i += itemsEach) {
            long date = hasDates ? PayloadInput.integer(items.get(i + 2)) : 0;
            fields.add(new HashField(items.get(i), items.get(i + 1),
                    date == 0 ? HashField.NEVER : checkedDate(date)));
        }
        return fields;
    }

    private static long checkedDate(long millis) {
        require(millis >= 0 && millis <= DATE_MILLIS_MAX);
        return millis;
    }

    private void storeHash(List<HashField> fields) {
        require(!fields.isEmpty() && StoredHash.store(call, key, fields));
    }
}
