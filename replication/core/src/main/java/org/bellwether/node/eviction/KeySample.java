package org.bellwether.node.eviction;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.machine.views.StoredKey;
import org.jspecify.annotations.Nullable;

/// A uniform sample of a changing set of keys, by Wegman's adaptive sampling: it has the keys whose
/// hashes begin with some zero bits, and asks for one more when it overflows.
final class KeySample {
    private static final int KEYS_MAX = 1_024;
    private static final int KEY_BYTES_MAX = 512 * 1024;

    /// By row key.
    private final Map<Bytes, StoredKey> keys = new LinkedHashMap<>();
    private long keyBytes;
    private int zeroBits;
    private boolean hasGaps;

    /// Whether this row belongs into the sample.
    boolean covers(Bytes rowKey) {
        return Long.numberOfLeadingZeros(RecentUses.mix(rowKey.hashCode())) >= zeroBits;
    }

    /// Adds a key from a view, unless a later write has brought it.
    void addIfAbsent(Bytes rowKey, StoredKey key) {
        if (covers(rowKey) && !keys.containsKey(rowKey)) set(rowKey, key);
    }

    /// @param key null if it has left the set
    void set(Bytes rowKey, @Nullable StoredKey key) {
        if (!covers(rowKey)) return;
        if (keys.remove(rowKey) != null) keyBytes -= rowKey.length();
        if (key == null) return;
        keys.put(rowKey, key);
        keyBytes += rowKey.length();
        while (keys.size() > KEYS_MAX || keyBytes > KEY_BYTES_MAX) {
            zeroBits++;
            keys.keySet().removeIf(each -> !covers(each));
            keyBytes = keys.keySet().stream().mapToLong(Bytes::length).sum();
        }
    }

    /// The set has changed in an unknown way.
    void markGap() {
        hasGaps = true;
    }

    /// Whether no key of the set is missing.
    boolean hasAll() {
        return zeroBits == 0 && !hasGaps;
    }

    Collection<StoredKey> keys() {
        return keys.values();
    }
}
