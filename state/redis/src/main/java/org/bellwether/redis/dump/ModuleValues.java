package org.bellwether.redis.dump;

import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;

/// The data of Redis's modules, such as JSON documents. It cannot be stored here, but it can be named
/// and skipped, because each of its fields has a tag.
final class ModuleValues {
    /// The type of a module's key.
    static final int TYPE = 7;

    private static final String NAME_CHARS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
            + "0123456789-_";
    private static final int NAME_LENGTH = 9;
    private static final int CHAR_BITS = 6;
    private static final int END = 0;
    private static final int SIGNED = 1;
    private static final int UNSIGNED = 2;
    private static final int FLOAT = 3;
    private static final int DOUBLE = 4;
    private static final int STRING = 5;

    private ModuleValues() {}

    /// Skips a value, and returns the ID of its module.
    static long skip(RdbReader in) {
        long module = in.readNumber();
        skipFields(in);
        return module;
    }

    /// Skips what modules have attached to the next key. Each part begins with the ID of its class.
    static void skipKeyMetadata(RdbReader in) {
        for (int left = in.readCount(); left > 0; left--) {
            in.readBytes(Integer.BYTES);
            skipFields(in);
        }
    }

    private static void skipFields(RdbReader in) {
        for (long tag = in.readNumber(); tag != END; tag = in.readNumber()) {
            switch (Math.clamp(tag, -1, STRING + 1)) {
                case SIGNED, UNSIGNED -> in.readNumber();
                case FLOAT -> in.readBytes(Float.BYTES);
                case DOUBLE -> in.readFixed();
                case STRING -> in.readString();
                default -> throw new RdbFormatException();
            }
        }
    }

    /// The ID begins with the name of the type.
    static String nameOf(long module) {
        var name = new StringBuilder();
        for (int i = 1; i <= NAME_LENGTH; i++)
            name.append(NAME_CHARS.charAt((int) (module >>> (Long.SIZE - CHAR_BITS * i)) & 0x3f));
        return name.toString();
    }
}
