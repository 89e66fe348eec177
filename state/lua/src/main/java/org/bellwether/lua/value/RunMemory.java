package org.bellwether.lua.value;

import java.util.function.LongSupplier;

/// Limits the memory that one run holds. Each allocation raises an estimate. When the estimate
/// reaches the limit, a [MemoryCount] replaces it with what the run can still reach.
final class RunMemory {
    /// A run near its limit may allocate this part of the limit between two counts. Otherwise each
    /// allocation would cause one.
    private static final int SLACK_DIVISOR = 8;

    private final LongSupplier reachableBytes;
    private long bytesMax;
    private long estimate;
    private long countAbove;
    private long keptBytes;

    RunMemory(LongSupplier reachableBytes, long bytesMax) {
        this.reachableBytes = reachableBytes;
        reset(bytesMax);
    }

    void reset(long newBytesMax) {
        bytesMax = newBytesMax;
        countAbove = newBytesMax;
        estimate = 0;
        keptBytes = 0;
    }

    /// @throws LuaLimitException if the run cannot hold this much more
    void charge(long bytes) {
        if (bytes > countAbove - estimate) {
            count();
            if (bytes > bytesMax - estimate) {
                throw new LuaLimitException(LuaLimitException.Resource.MEMORY);
            }
            countAbove = Math.max(bytesMax, estimate + bytes + bytesMax / SLACK_DIVISOR);
        }
        estimate += bytes;
    }

    void release(long bytes) {
        estimate -= bytes;
    }

    /// Makes charged memory a part of all later counts.
    void keep(long bytes) {
        keptBytes += bytes;
    }

    void count() {
        estimate = keptBytes + reachableBytes.getAsLong();
        countAbove = bytesMax;
    }

    long estimate() {
        return estimate;
    }
}
