package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// A place in the history: behind one change, or behind all changes of a revision.
///
/// @param index of the change within its revision; [#LAST] for all
public record HistoryPosition(Revision revision, int index) implements Comparable<HistoryPosition> {
    /// The index behind all changes of a revision.
    public static final int LAST = Integer.MAX_VALUE;

    /// Returns the place behind all changes of a revision.
    public static HistoryPosition after(Revision revision) {
        return new HistoryPosition(revision, LAST);
    }

    /// Reads what [#toString] returns; null if it is malformed.
    public static @Nullable HistoryPosition parse(String text) {
        if (!text.matches("[0-9]{1,18}(\\.[0-9]{1,9})?")) return null;
        int dot = text.indexOf('.');
        return dot < 0
                ? after(new Revision(Long.parseLong(text)))
                : new HistoryPosition(new Revision(Long.parseLong(text.substring(0, dot))),
                        Integer.parseInt(text.substring(dot + 1)));
    }

    /// Returns the later one of both.
    public HistoryPosition max(HistoryPosition other) {
        return compareTo(other) >= 0 ? this : other;
    }

    @Override
    public int compareTo(HistoryPosition other) {
        int order = revision.compareTo(other.revision);
        return order != 0 ? order : Integer.compare(index, other.index);
    }

    /// Returns `18`, or `18.2` for a place within that revision.
    @Override
    public String toString() {
        return index == LAST ? revision.toString() : revision + "." + index;
    }
}
