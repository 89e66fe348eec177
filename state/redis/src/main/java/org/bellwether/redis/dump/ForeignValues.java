package org.bellwether.redis.dump;

import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;
import org.jspecify.annotations.Nullable;

/// The types of Redis and Valkey that cannot be stored here. They can be named and skipped.
final class ForeignValues {
    private static final int VALKEY_PATH_HASH = 23;
    private static final int ARRAY = 28;
    private static final int ROARING_BITMAP = 33;
    private static final int SET_LISTPACK_WITH_DATES = 34;
    private static final int SET_WITH_DATES = 35;
    private static final int RATE_LIMITER = 36;

    // The tags of an array's elements.
    private static final int STRING = 0;
    private static final int INTEGER = 1;
    private static final int DOUBLE = 2;
    private static final int SHORT_STRING = 3;

    private ForeignValues() {}

    /// Skips a value, and returns what it is. For any other type, it reads nothing and returns null.
    static @Nullable String skip(int type, boolean isOfValkey, RdbReader in) {
        if (isOfValkey) return type == VALKEY_PATH_HASH ? skipPathHash(in) : null;
        return switch (type) {
            case ARRAY -> skipArray(in);
            case ROARING_BITMAP -> {
                in.readNumber();
                in.readString();
                yield "a roaring bitmap (BITCONVERT, bitmap-default-roaring)";
            }
            case SET_LISTPACK_WITH_DATES, SET_WITH_DATES -> skipSet(type == SET_WITH_DATES, in);
            case RATE_LIMITER -> {
                in.readNumber();
                yield "a rate limiter of GCRA";
            }
            default -> null;
        };
    }

    /// A value has its length, perhaps the index of the last insert, and for each element an index, a
    /// tag and the contents.
    private static String skipArray(RdbReader in) {
        int length = in.readCount();
        if (in.readNumber() != 0) in.readNumber();
        for (int i = 0; i < length; i++) {
            in.readNumber();
            switch (Math.clamp(in.readNumber(), -1, SHORT_STRING + 1)) {
                case STRING, SHORT_STRING -> in.readString();
                case INTEGER, DOUBLE -> in.readFixed();
                default -> throw new RdbFormatException();
            }
        }
        return "an array";
    }

    /// The earliest date is followed by a listpack, or by each member after its date.
    private static String skipSet(boolean isLarge, RdbReader in) {
        in.readFixed();
        for (int left = isLarge ? in.readCount() : 1; left > 0; left--) {
            if (isLarge) in.readNumber();
            in.readString();
        }
        return "a set with TTLs on its members (SADDEX, SEXPIRE)";
    }

    /// Each path has its name, and pairs of a field and a value.
    private static String skipPathHash(RdbReader in) {
        for (int paths = in.readCount(); paths > 0; paths--) {
            in.readString();
            for (long left = 2L * in.readCount(); left > 0; left--)
                in.readString();
        }
        return "a path hash (PHSET)";
    }
}
