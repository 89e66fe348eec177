package org.bellwether.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.bellwether.raft.Entry;
import org.jspecify.annotations.Nullable;

/// Finds the memberships of a log. Each contains all users and scripts of the cluster, and a log may
/// have thousands of them. So only three stay in memory: the bootstrap record, the one in effect at
/// the base, and the latest one. The others are read from their segments.
final class MembershipIndex {
    private final SegmentChain segments;
    /// The memberships that no segment has to provide, in order: the bootstrap record, and the one
    /// in effect at the base if it is another.
    private List<Entry> kept = List.of();
    /// The indexes of the later memberships, in order.
    private final List<Long> indexes = new ArrayList<>();
    /// Null if it was not appended since the log was opened or truncated.
    private @Nullable Entry latest;

    MembershipIndex(SegmentChain segments) {
        this.segments = segments;
    }

    /// @param base       null if the log was never compacted
    /// @param inSegments the indexes of all memberships in the segments, in order
    void reset(@Nullable LogBase base, List<Long> inSegments) throws IOException {
        latest = null;
        indexes.clear();
        indexes.addAll(inSegments);
        if (base != null)
            kept = base.memberships();
        else
            kept = indexes.isEmpty() ? List.of() : List.of(read(indexes.removeFirst()));
    }

    void add(Entry membership) {
        indexes.add(membership.index());
        latest = membership;
    }

    void truncateFrom(long index) {
        indexes.subList(countBefore(index), indexes.size()).clear();
        if (latest != null && latest.index() >= index) latest = null;
    }

    /// Called before the segments up to this base are removed.
    void compactTo(LogBase base) {
        kept = base.memberships();
        indexes.subList(0, countBefore(base.position().index() + 1)).clear();
    }

    Entry bootstrap() {
        if (kept.isEmpty())
            throw new IllegalStateException("the log does not begin with a membership");
        return kept.getFirst();
    }

    /// Returns the membership in effect at this index. Before the base, the log knows at most the
    /// one that is still in effect there; in place of an older one it returns the bootstrap record.
    Entry at(long index) throws IOException {
        int count = countBefore(index + 1);
        if (count > 0) return read(indexes.get(count - 1));
        return kept.size() > 1 && kept.getLast().index() <= index ? kept.getLast() : bootstrap();
    }

    /// Returns what Raft needs at a start; see [Recovered#memberships].
    List<Entry> from(long commitIndex) throws IOException {
        if (kept.isEmpty()) return List.of();
        var entries = new ArrayList<>(List.of(bootstrap()));
        var committed = at(commitIndex);
        if (committed.index() > bootstrap().index()) entries.add(committed);
        for (long index : indexes.subList(countBefore(commitIndex + 1), indexes.size()))
            entries.add(read(index));
        return List.copyOf(entries);
    }

    private int countBefore(long index) {
        int found = Collections.binarySearch(indexes, index);
        return found < 0 ? -found - 1 : found;
    }

    private Entry read(long index) throws IOException {
        return latest != null && latest.index() == index
                ? latest
                : segments.read(index, 0).getFirst();
    }
}
