package org.bellwether.storage;

import java.util.Arrays;
import org.bellwether.api.Bytes;

/// Rows that are serialised into a few large arrays. Separate objects would cost the garbage collector more time, and
/// every lookup more cache misses.
///
/// A row is identified by its *place*: a 31-bit number that encodes the array and the offset in it.
public interface FlatRecords {
    /// Returns the array that contains the row.
    byte[] bytes(int place);

    /// Returns the offset of the row in its array.
    int at(int place);

    /// Returns the offset of the row's key.
    int keyAt(int place);

    /// Returns the offset of the first byte after the row's key.
    int keyEnd(int place);

    default int keyBytes(int place) {
        return keyEnd(place) - keyAt(place);
    }

    default boolean hasKey(int place, Bytes key) {
        int from = keyAt(place);
        int end = from + key.length();
        return end == keyEnd(place)
                && Arrays.equals(bytes(place), from, end, key.array(), 0, key.length());
    }

    default boolean hasPrefix(int place, Bytes prefix) {
        int from = keyAt(place);
        int end = from + prefix.length();
        return end <= keyEnd(place)
                && Arrays.equals(bytes(place), from, end, prefix.array(), 0, prefix.length());
    }

    default Bytes key(int place) {
        return Bytes.wrap(Arrays.copyOfRange(bytes(place), keyAt(place), keyEnd(place)));
    }
}
