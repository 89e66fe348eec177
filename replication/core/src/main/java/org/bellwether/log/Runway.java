package org.bellwether.log;

import java.io.IOException;
import java.util.List;
import org.bellwether.disk.Disk.DiskFullException;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Synced;
import org.jspecify.annotations.Nullable;

/// The end of a log, lent out so that several *flights* can be written and synced at the same time.
///
/// *Threads.* One thread calls [#begin] and [#land], which never wait for the disk. Each flight runs
/// on the thread of its lane. From the first flight until [#handBack], only [LogStore#prepare] may be
/// called on the log. A runway without a flight may simply be dropped.
public interface Runway {
    int LANES = 8;

    /// Encodes the next groups.
    ///
    /// @param lane    one on which no flight is running
    /// @param isAlone whether all earlier flights have landed. If not, this one begins at the next
    ///                block: of two writes to one block, the older could arrive last
    /// @return null if the groups need [LogStore#write]: they are large, need another segment, or do
    ///     more than append commands
    @Nullable
    Flight begin(List<Persist> groups, int lane, boolean isAlone);

    /// Takes note that a flight and all before it are synced. Later records state that, and a start
    /// relies on it.
    Synced land(Flight flight);

    /// Gives the records to the log. Called on the disk thread, when no flight is running. The flights
    /// that have not landed are left to [LogStore#finish].
    ///
    /// @param failure of a flight, if any. Unless it is a [DiskFullException], the log has failed
    void handBack(@Nullable Throwable failure);

    /// One write, and its sync.
    interface Flight {
        /// Returns the index of its last entry.
        long lastIndex();

        /// Returns the bytes that were skipped before it.
        int gapBytes();

        void write() throws IOException;

        void sync() throws IOException;
    }
}
