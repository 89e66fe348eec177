package org.bellwether.resp.scripts;

import java.util.LinkedHashMap;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Values by the SHA-1 of a script. Above a limit in bytes, it drops the values that were unused for the longest time.
final class ShaCache<V> {
    /// Memory of the key and the map's entry.
    private static final int ENTRY_BYTES = 200;

    private final Map<Bytes, Sized<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final long bytesMax;
    private long bytes;

    private record Sized<V>(V value, long bytes) {}

    /// Makes a cache whose limit follows the heap.
    ShaCache() {
        this(MemoryBudget.ofProcess().scriptCacheBytes());
    }

    ShaCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Nullable
    V get(Bytes sha) {
        var entry = entries.get(sha);
        return entry == null ? null : entry.value;
    }

    /// The newest value stays even if it exceeds the limit by itself.
    void put(Bytes sha, V value, long valueBytes) {
        remove(sha);
        entries.put(sha, new Sized<>(value, ENTRY_BYTES + valueBytes));
        bytes += ENTRY_BYTES + valueBytes;
        while (bytes > bytesMax && entries.size() > 1)
            remove(entries.keySet().iterator().next());
    }

    void remove(Bytes sha) {
        var removed = entries.remove(sha);
        if (removed != null) bytes -= removed.bytes;
    }

    void clear() {
        entries.clear();
        bytes = 0;
    }

    int size() {
        return entries.size();
    }

    long bytes() {
        return bytes;
    }
}
