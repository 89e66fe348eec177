package org.bellwether.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The core's view of its own log: the term of every entry (stored as the positions where terms
/// start), the recent entries, and the latest memberships. All other entries are on disk only.
///
/// If the log was compacted, it begins after its *base*: the position of the last removed entry.
/// Everything up to the base is committed and applied.
final class RaftLog {
    private Position base;
    /// If the log was compacted, the first one is the base.
    private final List<Position> termStarts;
    /// The last committed membership, and every later one. Each may hold a megabyte of scripts.
    private final List<AppendedMembership> memberships = new ArrayList<>();
    private Position last;

    /// Recent entries: `window[windowHead + i]` has index `windowFirst + i`. An array list with a
    /// moving head, because appends need access by index; [#trimWindow] removes the unused part.
    private final ArrayList<Entry> window = new ArrayList<>();
    private int windowHead;
    private long windowFirst;
    private long windowBytes;

    /// The payload of the cluster's first entry; null if this node does not have it.
    private final byte @Nullable [] bootstrap;

    private record AppendedMembership(long index, Membership membership) {}

    /// @param termStarts  begin with `base` if the log was compacted
    /// @param memberships in order; of those up to `base`, the last one is in effect
    RaftLog(Position base, List<Position> termStarts, Position last, long commitIndex,
            List<Entry> tail, List<Entry> memberships) {
        boolean covered = base.equals(Position.NONE)
                || (!termStarts.isEmpty() && termStarts.getFirst().equals(base));
        check(covered && commitIndex >= base.index(), "the log does not begin at its base, ", base);
        this.base = base;
        this.termStarts = new ArrayList<>(termStarts);
        this.last = last;
        this.windowFirst = commitIndex + 1;
        for (var entry : memberships) {
            this.memberships.add(
                    new AppendedMembership(entry.index(), Membership.decode(entry.payload())));
        }
        this.bootstrap = !memberships.isEmpty() && memberships.getFirst().index() == 1
                ? memberships.getFirst().payload()
                : null;
        dropMembershipsBefore(base.index());
        long expected = commitIndex + 1;
        for (var entry : tail) {
            check(entry.index() == expected++, "the recovered tail has a gap before ", entry);
            window.add(entry);
            windowBytes += entry.bytes();
        }
        if (expected != last.index() + 1) {
            throw new IllegalStateException("the recovered tail ends at " + (expected - 1)
                    + " but the log at " + last);
        }
    }

    Position base() {
        return base;
    }

    Position last() {
        return last;
    }

    /// Whether the log has an entry at exactly this position, or begins after it. The log cannot
    /// tell this for positions before the base.
    boolean holds(Position position) {
        return position.index() >= base.index() && position.index() <= last.index()
                && termAt(position.index()) == position.term();
    }

    /// Whether this log and the log of the *current term's leader* are equal up to this position of
    /// the leader's log. Before the base they always are: those entries are committed, so the
    /// leader has them too (Leader Completeness, Raft §5.4), and the follower skips them when the
    /// leader sends them. For the log of any other node, the result means nothing.
    boolean matchesLeaderAt(Position position) {
        return position.index() < base.index() || holds(position);
    }

    /// The term of the entry at this index, or of the base.
    long termAt(long index) {
        if (index == base.index()) return base.term();
        if (index < base.index() || index > last.index()) {
            throw new IllegalArgumentException(
                    "index " + index + " is outside the log, which begins after " + base
                            + " and ends at " + last);
        }
        int low = 0;
        int high = termStarts.size() - 1;
        if (termStarts.get(high).index() <= index) return termStarts.get(high).term();
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (termStarts.get(middle).index() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return termStarts.get(low).term();
    }

    Position positionAt(long index) {
        return new Position(termAt(index), index);
    }

    /// The last position at or before `hint` with a term that is not higher: two different logs may
    /// still be equal up to there. It skips whole terms at once (Raft §5.3, last paragraphs).
    /// [Position#NONE] if that is before the base, where this log cannot tell.
    Position lastPossibleMatch(Position hint) {
        long index = Math.min(hint.index(), last.index());
        for (int i = termStarts.size() - 1; i >= 0 && index >= base.index(); i--) {
            var start = termStarts.get(i);
            if (start.index() > index) continue;
            if (start.term() <= hint.term()) return new Position(start.term(), index);
            index = start.index() - 1;
        }
        return Position.NONE;
    }

    void append(Entry entry) {
        check(entry.index() == last.index() + 1, "an append leaves a gap: ", entry);
        check(entry.term() >= last.term(), "an append has a lower term than the log: ", entry);
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            memberships
                    .add(new AppendedMembership(entry.index(), Membership.decode(entry.payload())));
        }
        if (termStarts.isEmpty() || termStarts.getLast().term() != entry.term()) {
            termStarts.add(entry.position());
        }
        window.add(entry);
        windowBytes += entry.bytes();
        last = entry.position();
    }

    /// Truncates the log from this index on.
    ///
    /// @return the payload bytes of the removed entries
    long truncateFrom(long index) {
        check(index >= windowFirst && index <= last.index(),
                "a truncation reaches entries that are not in memory: ",
                index);
        long removed = 0;
        while (last.index() >= index) {
            var entry = window.removeLast();
            removed += entry.bytes();
            if (termStarts.getLast().index() == entry.index()) termStarts.removeLast();
            last = entry.index() == base.index() + 1 ? base : positionBefore(entry.index());
        }
        windowBytes -= removed;
        while (!memberships.isEmpty() && memberships.getLast().index >= index)
            memberships.removeLast();
        return removed;
    }

    private Position positionBefore(long index) {
        var run = termStarts.getLast();
        return new Position(run.term(), index - 1);
    }

    /// The entry at this index, which must be in memory.
    Entry entry(long index) {
        check(inMemory(index), "the entry is not in memory: ", index);
        return window.get(windowHead + (int) (index - windowFirst));
    }

    boolean inMemory(long index) {
        return index >= windowFirst && index <= last.index();
    }

    /// Returns entries from `from` on, which must be in memory: as many as fit into `bytesMax`, but
    /// at least one.
    List<Entry> slice(long from, int bytesMax) {
        var slice = new ArrayList<Entry>();
        long bytes = 0;
        for (long index = from; index <= last.index(); index++) {
            var entry = entry(index);
            bytes += entry.bytes();
            if (!slice.isEmpty() && bytes > bytesMax) break;
            slice.add(entry);
        }
        return slice;
    }

    /// Removes the oldest entries up to `through` from memory, until the rest is within its limit.
    void shrinkWindow(long through, long bytesMax) {
        while (windowBytes > bytesMax && windowFirst <= through)
            evictFirst();
        trimWindow();
    }

    private void evictFirst() {
        windowBytes -= window.get(windowHead).bytes();
        window.set(windowHead++, null);
        windowFirst++;
    }

    long windowBytes() {
        return windowBytes;
    }

    private void trimWindow() {
        if (windowHead > 64 && windowHead > window.size() / 2) {
            window.subList(0, windowHead).clear();
            windowHead = 0;
        }
    }

    /// Moves the base to this index: the entries up to there were removed from disk, or must not be
    /// used. All of them must have been delivered.
    void compactThrough(long index) {
        if (index <= base.index()) return;
        var next = positionAt(index);
        while (!termStarts.isEmpty() && termStarts.getFirst().index() <= index)
            termStarts.removeFirst();
        termStarts.addFirst(next);
        dropMembershipsBefore(index);
        while (windowFirst <= index)
            evictFirst();
        trimWindow();
        base = next;
    }

    /// Replaces the log by an empty one that begins after a snapshot.
    ///
    /// @param membership the entry with the membership in effect at `newBase`
    void reset(Position newBase, Entry membership) {
        base = newBase;
        last = newBase;
        termStarts.clear();
        termStarts.add(newBase);
        memberships.clear();
        memberships.add(new AppendedMembership(membership.index(),
                Membership.decode(membership.payload())));
        window.clear();
        windowHead = 0;
        windowBytes = 0;
        windowFirst = newBase.index() + 1;
    }

    /// Forgets the memberships before the one in effect at this index, which must be committed.
    void dropMembershipsBefore(long index) {
        while (memberships.size() > 1 && memberships.get(1).index <= index)
            memberships.removeFirst();
    }

    /// The current membership: the last one in the log, committed or not (thesis §4.1).
    @Nullable
    Membership membership() {
        return memberships.isEmpty() ? null : memberships.getLast().membership;
    }

    byte @Nullable [] bootstrap() {
        return bootstrap;
    }

    /// The membership before the current one. May be null once the current one is committed.
    @Nullable
    Membership previousMembership() {
        int count = memberships.size();
        return count < 2 ? null : memberships.get(count - 2).membership;
    }

    /// The positions of the membership entries after this index.
    List<Position> membershipsAfter(long index) {
        return memberships.stream().filter(each -> each.index > index)
                .map(each -> positionAt(each.index)).toList();
    }

    /// The index of the entry with the current membership.
    long membershipIndex() {
        return memberships.isEmpty() ? 0 : memberships.getLast().index;
    }

    private static void check(boolean holds, String otherwise, Object detail) {
        if (!holds) throw new IllegalStateException(otherwise + detail);
    }
}
