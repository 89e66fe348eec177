package org.bellwether.memory;

/// The sizes of objects in the heap.
public final class HeapSizes {
    private static final int ARRAY_HEADER_BYTES = 16;
    /// On a heap of up to 2 GiB.
    private static final int REGION_BYTES = 1 << 20;

    private HeapSizes() {}

    /// The G1 collector gives whole regions to an array of half a region or more, so one of 1 MiB takes two.
    public static long ofArray(long length) {
        long bytes = length + ARRAY_HEADER_BYTES;
        return bytes < REGION_BYTES / 2 ? length : Math.ceilDiv(bytes, REGION_BYTES) * REGION_BYTES;
    }
}
