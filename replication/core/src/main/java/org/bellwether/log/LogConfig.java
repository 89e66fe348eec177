package org.bellwether.log;

import org.bellwether.disk.Disk;

/// How a log uses its directory. May differ between nodes and between starts.
///
/// @param segmentBytes      size of one segment file; compaction removes whole segments only
/// @param freeFloorBytes    if the file system has less free space than this, the log reports that
///     it is [full][LogStore.LogSpace#isFull]
/// @param prepareSliceBytes written and synced by one call of [LogStore#prepare]; a group may have
///     to wait for that long
public record LogConfig(int segmentBytes, long freeFloorBytes, int prepareSliceBytes) {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    /// Tests that start many nodes choose smaller segments, because each start writes two.
    private static final int SEGMENT_BYTES = Integer.getInteger("bellwether.test.segment.bytes",
            32 * MIB);

    public static final LogConfig DEFAULT = new LogConfig(SEGMENT_BYTES, 64L * MIB, 256 * KIB);

    public LogConfig {
        require(segmentBytes >= 4 * KIB && segmentBytes <= 1024 * MIB,
                "segmentBytes must be between 4 KiB and 1 GiB");
        require(segmentBytes % Disk.BLOCK_BYTES == 0,
                "segmentBytes must be a multiple of " + Disk.BLOCK_BYTES);
        require(freeFloorBytes >= 0, "freeFloorBytes must not be negative");
        require(prepareSliceBytes >= 512 && prepareSliceBytes <= 64 * MIB,
                "prepareSliceBytes must be between 512 bytes and 64 MiB");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new IllegalArgumentException(otherwise);
    }
}
