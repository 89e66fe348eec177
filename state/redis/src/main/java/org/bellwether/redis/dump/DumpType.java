package org.bellwether.redis.dump;

import java.util.List;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;

/// The first byte of a payload: the type of the value, and how it is encoded.
enum DumpType {
    // @formatter:off
    STRING(0), LIST(1), SET(2), ZSET_WITH_TEXT_SCORES(3), HASH(4), ZSET(5),
    HASH_ZIPMAP(9), LIST_ZIPLIST(10), SET_INTSET(11), ZSET_ZIPLIST(12), HASH_ZIPLIST(13),
    LIST_OF_ZIPLISTS(14), STREAM_1(15), HASH_LISTPACK(16), ZSET_LISTPACK(17),
    LIST_OF_LISTPACKS(18), STREAM_2(19),
    // Since Redis 7.2.
    SET_LISTPACK(20), STREAM_3(21),
    // Only in the release candidates of Redis 7.4.
    EARLY_HASH_WITH_DATES(22), EARLY_HASH_LISTPACK_WITH_DATES(23),
    // Since Redis 7.4.
    HASH_WITH_DATES(24), HASH_LISTPACK_WITH_DATES(25),
    // Since Redis 8.6 and 8.8.
    STREAM_4(26), STREAM_5(27),
    // Since Redis 8.10: compact hashes. In a file, they name a template that has their fields.
    COMPACT_HASH_LISTPACK(29), TEMPLATE_HASH_LISTPACK(30), COMPACT_HASH(31), TEMPLATE_HASH(32),
    // Since Valkey 9.
    VALKEY_HASH_WITH_DATES(22);
    // @formatter:on

    private static final List<DumpType> ALL = List.of(values());

    final int code;

    DumpType(int code) {
        this.code = code;
    }

    boolean isOfReleaseCandidate() {
        return this == EARLY_HASH_WITH_DATES || this == EARLY_HASH_LISTPACK_WITH_DATES;
    }

    /// @param version of the file or payload
    /// @throws RdbFormatException for an unknown type, such as that of a module
    static DumpType of(int code, int version) {
        boolean isOfValkey = version >= RdbReader.VALKEY_VERSION;
        for (var type : ALL) {
            if (type.code == code
                    && (code <= STREAM_3.code || isOfValkey == (type == VALKEY_HASH_WITH_DATES)))
                return type;
        }
        throw new RdbFormatException(code == ModuleValues.TYPE || code == ModuleValues.TYPE - 1
                ? "it has the type of a module"
                : "it has type " + code + ", which does not exist in Bellwether", true);
    }
}
