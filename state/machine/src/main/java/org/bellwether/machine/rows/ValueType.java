package org.bellwether.machine.rows;

import java.util.Locale;

/// The type of a key's value. Rows contain the position in this list, so new types come last.
public enum ValueType {
    STRING('$', "raw", "raw"), HASH('h', "listpack", "hashtable"), LIST('l', "quicklist",
            "quicklist"), SET('s', "intset", "hashtable"), ZSET('z', "listpack",
                    "skiplist"), STREAM('t', "stream", "stream");

    private final char eventGroup;
    private final String compactEncoding;
    private final String largeEncoding;

    ValueType(char eventGroup, String compactEncoding, String largeEncoding) {
        this.eventGroup = eventGroup;
        this.compactEncoding = compactEncoding;
        this.largeEncoding = largeEncoding;
    }

    /// Returns the name in the reply to `TYPE`.
    public String redisName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// See [org.bellwether.api.KeyEvent#group].
    public char eventGroup() {
        return eventGroup;
    }

    /// Returns the reply to `OBJECT ENCODING`. It says how Redis would store the value.
    public String encoding(boolean isLarge) {
        return isLarge ? largeEncoding : compactEncoding;
    }
}
