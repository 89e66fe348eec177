package org.bellwether.redis.dump;

import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;

/// The arrays of Redis 8.8. They cannot be stored here, but they can be skipped.
final class ArrayValues {
    static final int TYPE = 28;

    private static final int STRING = 0;
    private static final int INTEGER = 1;
    private static final int DOUBLE = 2;
    private static final int SHORT_STRING = 3;

    private ArrayValues() {}

    /// A value has its length, perhaps the index of the last insert, and for each element an index, a
    /// tag and the contents.
    static void skip(RdbReader in) {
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
    }
}
