package org.bellwether.storage;

import org.bellwether.memory.MemoryBudget;

/// How much of the heap the tables in memory may use. The node needs the rest for requests and for messages from
/// other nodes.
///
/// Above the first limit, the node accepts only writes that delete data. Entries that are already in the log are
/// still applied; the leader appends only as many as fit below the second limit. If views or a restore exceed that one,
/// the storage is congested. Above the third limit, a commit that adds data fails, so that the process does not run out
/// of memory.
///
/// @param writeBytes     limit for the tables
/// @param congestedBytes limit for the tables and everything that is held in addition
/// @param commitBytes    limit for the same
record HeapShare(long writeBytes, long congestedBytes, long commitBytes) {
    /// For tests and tools with several tables in one process.
    static final HeapShare UNLIMITED = new HeapShare(Long.MAX_VALUE, Long.MAX_VALUE,
            Long.MAX_VALUE);

    /// Saved tables may exceed the last limit by this fraction.
    private static final int TOLERANCE_SHARE = 20;

    static HeapShare of(long heapBytes) {
        var budget = MemoryBudget.of(heapBytes, 0);
        return new HeapShare(budget.dataBytes(), budget.heldDataBytes(), budget.heldDataBytesMax());
    }

    /// Checks whether saved tables fit into this heap. They may come from a node with a larger one.
    void requireFits(long bytes) {
        if (bytes - commitBytes > commitBytes / TOLERANCE_SHARE) throw tooSmallFor(bytes);
    }

    static StorageException tooSmallFor(long bytes) {
        return new StorageException(
                ("more than %d MB of data in memory needs a larger heap, for example with"
                        + " --memory-limit %dm, or JDK_JAVA_OPTIONS=-Xmx%dm")
                        .formatted(bytes >> 20, bytes >> 18, bytes >> 19));
    }
}
