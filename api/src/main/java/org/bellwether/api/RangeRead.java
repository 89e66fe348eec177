package org.bellwether.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads one page of the strings in a range, in the order of their keys. The response is
/// [Result.Range]. A page ends at [#limit] and at [Limits#LISTING_PAGE_BYTES_MAX]. To get all pages
/// of one revision, use [#at].
///
/// A key whose history is kept is shown up to the revision that removes it, even if it has expired
/// before. So each revision has one content.
///
/// @param at       the revision to read; null for the newest. An older one needs the history, and is
///                 otherwise [Refusal.Compacted].
/// @param limit    of the items and groups in the page
/// @param grouping null to return every key
public record RangeRead(KeyRange range, @Nullable Revision at, int limit, Shows shows,
        boolean isReverse, @Nullable Grouping grouping) implements Read {
    public RangeRead {
        Objects.requireNonNull(range, "range");
        Objects.requireNonNull(shows, "shows");
    }

    /// Reads the newest keys and values, as many as fit into a page.
    public RangeRead(KeyRange range) {
        this(range, null, Limits.LISTING_KEYS_MAX, Shows.VALUES, false, null);
    }

    /// The contents of a page.
    public enum Shows {
        /// Keys with their values.
        VALUES,
        /// Keys with their revisions and traits.
        KEYS,
        /// Only the number of keys. The limit does not count.
        COUNT
    }

    /// Returns keys as directories do: all that are equal up to a separator are one group.
    ///
    /// @param offset in each key, from which the separator is looked for
    public record Grouping(int offset, Bytes separator) {}

    /// Returns the same read for other keys, such as the [rest][Result.Range#rest] of a page.
    public RangeRead of(KeyRange other) {
        return new RangeRead(other, at, limit, shows, isReverse, grouping);
    }

    /// Returns the same read for a revision.
    public RangeRead at(Revision revision) {
        return new RangeRead(range, revision, limit, shows, isReverse, grouping);
    }

    @Override
    public long bytes() {
        return range.bytes() + (grouping == null ? 0 : grouping.separator.length());
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        if (limit < 1) return new Refusal.Malformed("a page of " + limit + " keys");
        if (grouping != null && (grouping.offset < 0 || grouping.separator.isEmpty()))
            return new Refusal.Malformed("a separator has at least one byte");
        return range.check(limits);
    }
}
