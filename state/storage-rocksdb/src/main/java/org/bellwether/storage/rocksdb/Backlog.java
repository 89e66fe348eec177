package org.bellwether.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.bellwether.api.Bytes;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.PreparedChanges;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Storage;
import org.jspecify.annotations.Nullable;

/// The commits that RocksDB does not have yet: the buffer that is being filled, and the frozen buffers before it.
///
/// *Threads.* The event loop, except for [#oldest] and [#removeOldest], which are called by one other thread at a time.
final class Backlog {
    /// Above this size, commits are refused. A node that respects [Storage#isCongested] stays far below it.
    static final long BYTES_MAX = MemoryBudget.ofProcess().backlogBytes();

    private CommitBuffer filling = new CommitBuffer();
    /// Newest first.
    private final AtomicReference<List<CommitBuffer>> frozen = new AtomicReference<>(List.of());
    private final AtomicLong frozenBytes = new AtomicLong();

    /// The changes of one commit, in a buffer of their own.
    static final class Buffered extends PreparedChanges {
        private final CommitBuffer buffer = new CommitBuffer();
        final CommitSummary summary;

        Buffered(List<Change> changes) {
            super(changes);
            buffer.add(changes);
            summary = CommitSummary.of(changes);
        }
    }

    /// Whether a commit begins a new buffer. The caller must [#freeze] the earlier ones first.
    static boolean needsNewBuffer(List<Change> changes, boolean replaces) {
        return replaces || changes instanceof Buffered;
    }

    /// @param replaces whether nothing older counts
    void commit(List<Change> changes, CommitMetadata metadata, boolean replaces) {
        if (needsNewBuffer(changes, replaces) && !filling.isEmpty())
            throw new IllegalStateException("earlier commits are not frozen");
        if (changes instanceof Buffered buffered) {
            filling = buffered.buffer;
        } else {
            filling.add(changes);
        }
        filling.commit(metadata, replaces);
    }

    /// Freezes everything that was committed so far.
    void freeze() {
        if (filling.isEmpty()) return;
        var ended = filling;
        filling = new CommitBuffer();
        frozenBytes.addAndGet(ended.bytes());
        frozen.updateAndGet(before -> {
            var now = new ArrayList<CommitBuffer>(before.size() + 1);
            now.add(ended);
            now.addAll(before);
            return List.copyOf(now);
        });
    }

    /// Takes over the commits of another backlog, which is not used any more.
    void takeOver(Backlog other) {
        filling = other.filling;
        frozen.set(other.frozen.get());
        frozenBytes.set(other.frozenBytes.get());
    }

    long fillingBytes() {
        return filling.bytes();
    }

    long bytes() {
        return filling.bytes() + frozenBytes.get();
    }

    int frozenCount() {
        return frozen.get().size();
    }

    boolean isFrozen() {
        return !frozen.get().isEmpty();
    }

    /// Returns the newest buffer that determines the value of the key; null if RocksDB determines it.
    @Nullable
    CommitBuffer findBuffer(Bytes key) {
        if (filling.determines(key)) return filling;
        for (var generation : frozen.get()) {
            if (generation.determines(key)) return generation;
        }
        return null;
    }

    /// Returns all buffers that count, newest first. [CommitBuffer#replacesAll] of the last one tells whether the
    /// rows in RocksDB are obsolete.
    List<CommitBuffer> currentBuffers() {
        var seen = new ArrayList<CommitBuffer>();
        if (!filling.isEmpty()) seen.add(filling);
        seen.addAll(frozen.get());
        for (int i = 0; i < seen.size(); i++) {
            if (seen.get(i).replacesAll()) return List.copyOf(seen.subList(0, i + 1));
        }
        return List.copyOf(seen);
    }

    @Nullable
    CommitBuffer oldest() {
        var now = frozen.get();
        return now.isEmpty() ? null : now.getLast();
    }

    /// Removes the oldest buffer, after it was written to RocksDB.
    void removeOldest() {
        var was = frozen.getAndUpdate(now -> List.copyOf(now.subList(0, now.size() - 1)));
        frozenBytes.addAndGet(-was.getLast().bytes());
    }
}
