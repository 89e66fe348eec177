package org.bellwether.redis.dump;

import org.bellwether.redis.rdb.RdbFormatException;

/// The first byte of a payload: the type of the value, and how it is encoded.
enum DumpType {
    // @formatter:off
    STRING(0), LIST(1), SET(2), ZSET_WITH_TEXT_SCORES(3), HASH(4), ZSET(5),
    HASH_ZIPMAP(9), LIST_ZIPLIST(10), SET_INTSET(11), ZSET_ZIPLIST(12), HASH_ZIPLIST(13),
    LIST_OF_ZIPLISTS(14), STREAM_1(15), HASH_LISTPACK(16), ZSET_LISTPACK(17),
    LIST_OF_LISTPACKS(18), STREAM_2(19),
    // Since Redis 7.2.
    SET_LISTPACK(20), STREAM_3(21),
    // Since Redis 7.4.
    HASH_WITH_DATES(24), HASH_LISTPACK_WITH_DATES(25);
    // @formatter:on

    final int code;

    DumpType(int code) {
        this.code = code;
    }

    /// @throws RdbFormatException for an unknown type, such as that of a module
    static DumpType of(int code) {
        for (var type : values()) {
            if (type.code == code) return type;
        }
        throw new RdbFormatException();
    }
}
