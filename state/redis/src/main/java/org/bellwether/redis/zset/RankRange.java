package org.bellwether.redis.zset;

/// The members of a sorted set from rank `from` to rank `to`, exclusive. The lowest score has rank 0.
public record RankRange(long from, long to) {
    static final RankRange EMPTY = new RankRange(0, 0);

    /// Returns the range, or the empty one if it ends before it begins.
    static RankRange of(long from, long to) {
        return from < to ? new RankRange(from, to) : EMPTY;
    }

    public long count() {
        return to - from;
    }

    /// Skips members at one end, and keeps some of the following ones.
    RankRange limited(Page page) {
        if (page.offset() < 0 || page.offset() >= count()) return EMPTY;
        long left = count() - page.offset();
        long kept = page.count() < 0 ? left : Math.min(left, page.count());
        long first = page.isReverse() ? from + left - kept : from + page.offset();
        return of(first, first + kept);
    }

    /// The direction of a command, and its `LIMIT`.
    ///
    /// @param offset a negative one skips all members
    /// @param count  a negative one keeps all members
    record Page(boolean isReverse, long offset, long count) {
        static final Page ALL = new Page(false, 0, -1);
    }
}
