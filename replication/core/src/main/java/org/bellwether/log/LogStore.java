package org.bellwether.log;

import java.io.IOException;
import java.util.List;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Synced;
import org.jspecify.annotations.Nullable;

/// The ordered log and the ballot, on disk or in a test's memory.
///
/// *Threads.* One thread at a time calls it: the disk thread, through the node's `LogWriter`, which
/// knows whether a [Runway] is out.
///
/// *Failure.* If a method throws, the
/// node stops. The log never guesses, and never repeats a failed sync, because the next `fsync` may
/// wrongly succeed. A full disk is not a failure; see [#prepare].
public interface LogStore extends AutoCloseable {
    /// Reads the log after a start. Must be called first, and only once. Truncates a torn tail, and
    /// refuses a corrupt log.
    ///
    /// @throws CorruptLogException if bytes that were known to be synced cannot be read
    Recovered open() throws IOException;

    /// Reads consecutive entries, starting at `fromIndex`.
    ///
    /// @param bytesMax limit for all payloads together, in bytes; the first entry may exceed it
    /// @return an empty list if `fromIndex` is after the end of the log, or if it is not after the
    ///     base because the log was [compacted][#compact]
    /// @throws IOException if the disk fails or an entry is corrupt; the node then stops
    List<Entry> read(long fromIndex, int bytesMax) throws IOException;

    /// Writes a group. It is durable after the next [#sync].
    ///
    /// @return false if the disk has no space for it. Then [#finish] must write the rest before
    ///     anything else is written or synced
    boolean write(Persist group) throws IOException;

    /// Continues a group that [#write], [#sync] or a [Runway] could not finish.
    ///
    /// @return whether the group is complete
    boolean finish() throws IOException;

    /// Makes everything durable that was written so far.
    ///
    /// @throws DiskFullException if the disk has no space. The log can still be used; [#finish] must
    ///     first write again what was not synced
    Synced sync() throws IOException;

    /// Lends out the end of the log, which must be synced. From the first call on, the log may have
    /// gaps, and releases before cluster version 10 refuse it.
    ///
    /// @return null if the disk would gain nothing
    @Nullable
    Runway runway() throws IOException;

    /// Stores beside the log how far it is synced, so that the next start detects the loss of
    /// synced entries at its end and refuses the log. Without this, only later entries can prove
    /// that earlier ones are missing. It costs more than a sync, so call it when no caller waits
    /// for the disk. It also stores the commit index. If nothing has changed, it writes nothing.
    void recordSynced() throws IOException;

    /// Removes entries from the beginning of the log. The entries up to `through` must be
    /// committed, and their results must be durable elsewhere.
    ///
    /// The log removes whole segments only, never its last one, and only a few per call; call it
    /// again until the base does not change. It does nothing if the disk is too full even for this.
    /// The change is durable when the method returns. After a crash, the log begins at the old or
    /// at the new base.
    ///
    /// @param keepBytes the log keeps at least this many bytes at its end, for replicas that are
    ///     not far behind
    /// @return the base: the position before the first entry that the log still holds
    Position compact(long through, long keepBytes) throws IOException;

    /// Returns the most that [#compact] could free.
    long compactableBytes();

    /// Replaces the log by an empty one that begins after `base`. The snapshot of the state as of
    /// `base` must already be durable.
    ///
    /// A log that holds `base` does not change, because this node may have acknowledged the entries
    /// after it. The ballot is kept, or raised to the term of `base`. The change is durable when
    /// the method returns. After a crash there is either the complete old log or the new one.
    ///
    /// @param membership the entry with the membership in effect at `base`
    /// @throws IllegalArgumentException if the log does not hold `base`, but is known to be
    ///     committed up to there
    void restart(Position base, Entry membership) throws IOException;

    /// Does one step of preparing the next segment, and reports the free space. A full disk does
    /// not throw.
    LogSpace prepare() throws IOException;

    @Override
    void close() throws IOException;

    /// The space for new entries.
    ///
    /// @param bytesLeft [records][#recordBytes] of this total size can be written even if the disk
    ///     gets no free space. At the end of a segment, up to the size of the largest record may be
    ///     lost
    record LogSpace(Level level, long bytesLeft) {
        /// The state before the first [#prepare].
        public static final LogSpace UNKNOWN = new LogSpace(Level.PREPARING, 0);
        /// Not even the current group fits.
        public static final LogSpace NONE = new LogSpace(Level.FULL, 0);

        public boolean isFull() {
            return level == Level.FULL || level == Level.FULL_PREPARING;
        }

        /// Whether [LogStore#prepare] has more to do, and should be called again soon.
        public boolean isPreparing() {
            return level == Level.PREPARING || level == Level.LOW_PREPARING
                    || level == Level.FULL_PREPARING;
        }

        public enum Level {
            /// Entries can be written, and the next segment is prepared.
            READY,
            /// Like READY, but the disk is nearly full: the log should be compacted.
            LOW,
            /// Entries can be written, and the next segment is being prepared.
            PREPARING,
            /// Like LOW, while the next segment is being prepared.
            LOW_PREPARING,
            /// The disk is full. Only `bytesLeft` may be written: it is reserved for entries that
            /// free space, and for memberships. Call [LogStore#prepare] again from time to time,
            /// because space may return.
            FULL,
            /// Like FULL, while more of the reserved space is being prepared.
            FULL_PREPARING
        }
    }

    /// The size of an entry in the log, in bytes.
    ///
    /// @param payloadBytes size of the entry's payload
    static long recordBytes(int payloadBytes) {
        return RecordHeader.recordBytes(payloadBytes);
    }
}
