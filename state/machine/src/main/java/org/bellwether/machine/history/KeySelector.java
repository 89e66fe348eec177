package org.bellwether.machine.history;

import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;

/// Names the keys of database 0 that a history records.
public record KeySelector(Match match, Bytes prefix) {
    /// The position of each is its code in rows and in the log.
    public static final List<Match> MATCHES = List.of(Match.PREFIX, Match.FLAT, Match.KEY);
    public static final KeySelector ALL = withPrefix(Bytes.EMPTY);
    static final int SEGMENT_BYTES_MAX = 64;

    public enum Match {
        /// All keys with the prefix.
        PREFIX,
        /// The keys with the prefix that are [flat][#isFlat].
        FLAT,
        /// Only the key that equals the prefix.
        KEY
    }

    public static KeySelector withPrefix(Bytes prefix) {
        return new KeySelector(Match.PREFIX, prefix);
    }

    /// Returns a key up to its first `/` or `:`, which usually names an application. A separator in
    /// the first byte does not count.
    public static Bytes segmentOf(Bytes key) {
        int end = segmentEnd(key);
        return head(key, end > 0 ? end : SEGMENT_BYTES_MAX);
    }

    /// Whether no separator ends the key's [segment][#segmentOf].
    public static boolean isFlat(Bytes key) {
        return segmentEnd(key) == 0;
    }

    private static int segmentEnd(Bytes key) {
        for (int i = 1; i < Math.min(key.length(), SEGMENT_BYTES_MAX); i++)
            if (key.array()[i] == '/' || key.array()[i] == ':') return i + 1;
        return 0;
    }

    public static Bytes head(Bytes key, int bytesMax) {
        return key.length() <= bytesMax ? key : Bytes.wrap(Arrays.copyOf(key.array(), bytesMax));
    }

    /// Returns the length of the longest prefix of both.
    public static int sharedBytes(Bytes one, Bytes other) {
        int differsAt = Arrays.mismatch(one.array(), other.array());
        return differsAt < 0 ? one.length() : differsAt;
    }

    boolean selects(Bytes key) {
        return key.startsWith(prefix) && switch (match) {
            case PREFIX -> true;
            case FLAT -> isFlat(key);
            case KEY -> key.length() == prefix.length();
        };
    }

    /// Whether it selects all keys of a range.
    ///
    /// @param rangePrefix see [KeyRange#prefix]
    boolean covers(KeyRange range, Bytes rangePrefix) {
        return (match == Match.PREFIX || range.isOneKey()) && selects(rangePrefix);
    }

    /// Whether it may select a key of a range.
    boolean overlaps(KeyRange range, Bytes rangePrefix) {
        if (match == Match.FLAT && !isFlat(rangePrefix)) return false;
        return range.contains(prefix) || match != Match.KEY && range.from().startsWith(prefix);
    }

    public KeyRange bounds() {
        return match == Match.KEY ? KeyRange.of(prefix) : KeyRange.withPrefix(prefix);
    }

    /// Of the selectors of a key, the one with the highest rank gets its changes.
    public int rank() {
        return match == Match.KEY ? Integer.MAX_VALUE : prefix.length();
    }
}
