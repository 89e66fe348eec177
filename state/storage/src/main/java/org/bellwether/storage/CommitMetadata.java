package org.bellwether.storage;

import org.bellwether.api.Revision;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;

/// Metadata that is written atomically with every commit. After a crash it tells which entries the tables contain,
/// and which checksum their rows must have.
///
/// @param appliedIndex index of the last entry whose changes are in the tables; 0 for none
/// @param revision     the store's revision after this entry
/// @param version      version of the state machine's rules for the next entry
/// @param stamp        the cluster's clocks after this entry
/// @param checksum     number and checksum of all rows
public record CommitMetadata(long appliedIndex, Revision revision, int version,
        Stamp stamp, TableChecksum checksum) {
    /// The first version of the state machine's rules in which dates have a clock of their own.
    public static final int DATES_VERSION = 4;

    /// The metadata of tables to which no entry was applied.
    public static final CommitMetadata NONE = new CommitMetadata(0, Revision.NONE, 1,
            Stamp.NONE, TableChecksum.NONE);

    public CommitMetadata {
        if (appliedIndex < 0) throw new IllegalArgumentException("applied index " + appliedIndex);
        if (version < 1) throw new IllegalArgumentException("cluster version " + version);
        if (stamp.hasDate() != hasDate(version))
            throw new IllegalArgumentException("version " + version + " with " + stamp);
    }

    /// Returns the metadata after an entry that changed nothing.
    public CommitMetadata withAppliedIndex(long index) {
        return new CommitMetadata(index, revision, version, stamp, checksum);
    }

    /// Whether both are equal but for their applied index.
    public boolean hasStateOf(CommitMetadata other) {
        return withAppliedIndex(other.appliedIndex).equals(other);
    }

    public CommitMetadata withRevision(Revision other) {
        return new CommitMetadata(appliedIndex, other, version, stamp, checksum);
    }

    public CommitMetadata withChecksum(TableChecksum other) {
        return new CommitMetadata(appliedIndex, revision, version, stamp, other);
    }

    /// Returns the metadata with this version of the rules. If dates get a clock of their own, all deadlines so far count
    /// as durations.
    ///
    /// @param dateMillis the time now, in milliseconds since 1970
    public CommitMetadata withVersion(int newVersion, long dateMillis) {
        var clocks = stamp.hasDate() || !hasDate(newVersion)
                ? stamp
                : new Stamp(stamp.elapsedMillis(), dateMillis);
        return new CommitMetadata(appliedIndex, revision, newVersion, clocks, checksum);
    }

    /// Writes all but the applied index, as the head of a snapshot and the tables in RocksDB contain it.
    public FieldWriter write(FieldWriter out) {
        out.i64(revision.number()).i64(keys()).i32(version).i64(checksum.digest())
                .i64(stamp.elapsedMillis());
        return hasDate(version) ? out.i64(stamp.storedDate()) : out;
    }

    /// Reads what [#write] has written.
    ///
    /// @throws IllegalArgumentException if it is corrupt
    public static CommitMetadata read(long appliedIndex, FieldReader in) {
        var revision = in.revision();
        long keys = in.i64();
        int version = in.i32();
        var checksum = new TableChecksum(keys, in.i64());
        long elapsedMillis = in.i64();
        return new CommitMetadata(appliedIndex, revision, version,
                Stamp.ofStored(elapsedMillis, hasDate(version) ? in.i64() : 0), checksum);
    }

    /// Whether the format contains [Stamp#dateMillis].
    private static boolean hasDate(int version) {
        return version >= DATES_VERSION;
    }

    public long keys() {
        return checksum.keys();
    }
}
