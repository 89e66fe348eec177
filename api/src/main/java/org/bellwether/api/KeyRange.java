package org.bellwether.api;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The keys of database 0 from one key up to another one, in the order of their bytes.
///
/// @param from the first key, whether it exists or not; empty for no lower bound
/// @param to   the first key that is left out; null for no upper bound
public record KeyRange(Bytes from, @Nullable Bytes to) {
    /// All keys.
    public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

    public KeyRange {
        Objects.requireNonNull(from, "from");
    }

    /// Returns the range that has only this key.
    public static KeyRange of(Bytes key) {
        return new KeyRange(key, after(key));
    }

    /// Returns the range of the keys that start with a prefix.
    public static KeyRange withPrefix(Bytes prefix) {
        int length = prefix.length();
        while (length > 0 && prefix.array()[length - 1] == -1)
            length--;
        if (length == 0) return new KeyRange(prefix, null);
        var end = Arrays.copyOf(prefix.array(), length);
        end[length - 1]++;
        return new KeyRange(prefix, Bytes.wrap(end));
    }

    /// Returns the smallest key that is greater than this one.
    public static Bytes after(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.array(), key.length() + 1));
    }

    /// Whether the key lies in this range.
    public boolean contains(Bytes key) {
        return key.compareTo(from) >= 0 && (to == null || key.compareTo(to) < 0);
    }

    /// Whether no key can lie in this range.
    public boolean isEmpty() {
        return to != null && from.compareTo(to) >= 0;
    }

    /// Whether only the key [#from] lies in this range.
    public boolean isOneKey() {
        return to != null && to.length() == from.length() + 1 && to.array()[from.length()] == 0
                && to.startsWith(from);
    }

    /// Returns the keys that lie in both ranges.
    public KeyRange intersect(KeyRange other) {
        return new KeyRange(from.compareTo(other.from) >= 0 ? from : other.from,
                to == null || other.to != null && other.to.compareTo(to) < 0 ? other.to : to);
    }

    /// Returns the longest prefix that all keys of this range have.
    public Bytes prefix() {
        var first = from.array();
        int length = 0;
        if (to != null) {
            length = Arrays.mismatch(first, to.array());
            if (length < 0 || length == first.length || isEmpty()) return from;
            boolean endsWithPrefix = to.length() == length + 1
                    && to.array()[length] == (byte) (first[length] + 1);
            if (!endsWithPrefix) return Bytes.wrap(Arrays.copyOf(first, length));
            length++;
        }
        while (length < first.length && first[length] == -1)
            length++;
        return Bytes.wrap(Arrays.copyOf(first, length));
    }

    long bytes() {
        return from.length() + (to == null ? 0L : to.length());
    }

    /// A bound may be one byte longer than a key, as [#after] makes it.
    @Nullable
    Refusal check(Limits limits) {
        if (isOneKey()) return limits.checkKey(from);
        int longest = Math.max(from.length(), to == null ? 0 : to.length());
        return longest <= limits.keyBytesMax() + 1
                ? null
                : new Refusal.OverLimit(Refusal.OverLimit.Subject.KEY, longest,
                        limits.keyBytesMax(), "bytes");
    }
}
