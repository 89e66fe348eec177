package org.bellwether.redis.stream;

import java.util.List;
import java.util.function.Consumer;

/// A stream as Redis's format needs it, whether it is in memory or not.
@SuppressWarnings("ArrayRecordComponent")
public interface StreamSource {
    /// How the name of the consumer ends that stands in for none; see [GroupSource#owners].
    String RELEASED = "~released";

    /// Visits the entries in the order of their IDs. It can be called again.
    void forEachEntry(Consumer<StreamContent.Entry> action);

    StreamId lastId();

    StreamId maxDeletedId();

    long entriesAdded();

    List<? extends GroupSource> groups();

    /// A consumer group.
    interface GroupSource {
        byte[] name();

        StreamId lastId();

        long entriesRead();

        long pendingCount();

        /// Visits the pending entries in the order of their IDs.
        void forEachPending(Consumer<StreamContent.Pending> action);

        /// Returns the consumers. The format has no pending entries without one, so those that `XNACK`
        /// has released get a further consumer.
        List<OwnerSource> owners();
    }

    /// @param pending visits the IDs of the consumer's pending entries
    record OwnerSource(byte[] name, long seenMillis, long pendingCount,
            Consumer<Consumer<StreamId>> pending) {}
}
