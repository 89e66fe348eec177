package org.bellwether.redis.list;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.TreeCursor;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// The commands that walk through a list to find an element by its value.
final class ListSearches {
    private static final String ZERO_RANK = "ERR RANK can't be zero: use 1 to start from the first"
            + " match, 2 from the second ... or use negative to start from the end of the list";

    // About the work of an index.
    private static final long SEARCH_STEPS_MIN = 10_000;
    private static final long STEPS_PER_INDEXED = 16;

    private ListSearches() {}

    /// The matches of a value, one after the other.
    private static final class Matches {
        private final Work work;
        private final ListEnd start;
        private final TreeCursor cursor;
        private final byte[] value;
        private long comparisonsLeft = Long.MAX_VALUE;

        Matches(Invocation call, Tree list, ListEnd start, byte[] value) {
            this.work = call.work();
            this.start = start;
            this.cursor = start.cursor(list);
            this.value = value;
        }

        /// Returns the position of the next match, or -1.
        long next() {
            while (cursor.isValid() && comparisonsLeft > 0) {
                comparisonsLeft--;
                long position = cursor.position();
                boolean isMatch = cursor.hasValue(value);
                start.advance(cursor);
                if (isMatch) {
                    work.add(1);
                    return position;
                }
            }
            return -1;
        }
    }

    static void linsert(Invocation call) {
        boolean isAfter = call.is(2, "after");
        if (!isAfter && !call.is(2, "before")) throw CommandError.syntax();
        var list = ListCommands.find(call, 1);
        if (list == null) {
            call.reply().integer(0);
            return;
        }
        long pivot = new Matches(call, list, ListEnd.LEFT, call.raw(3)).next();
        if (pivot >= 0) {
            list.insert(isAfter ? pivot + 1 : pivot, call.raw(4));
            call.keys().announce(call.key(1), "linsert");
        }
        call.reply().integer(pivot < 0 ? -1 : list.size());
    }

    static void lrem(Invocation call) {
        long count = call.integer(2);
        var list = ListCommands.find(call, 1);
        if (list == null) {
            call.reply().integer(0);
            return;
        }
        long wanted = count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
        var start = count < 0 ? ListEnd.RIGHT : ListEnd.LEFT;
        long removed = call.isV5OrLater()
                ? removeWithNotes(call, list, start, wanted)
                : searchAndRemove(call, list, start, wanted);
        if (removed > 0) call.keys().announce(call.key(1), "lrem");
        call.reply().integer(removed);
    }

    /// The work of the `LREM`s before this one, in the same entry and the same list.
    private record Searched(long steps) {}

    /// Builds a [ListIndex] when searches have cost as much as that, and uses it from then on.
    private static long removeWithNotes(Invocation call, Tree list, ListEnd start, long wanted) {
        var note = call.keys().takeNote(call.key(1));
        long steps = note instanceof Searched(long before) ? before : 0;
        if (steps > SEARCH_STEPS_MIN + STEPS_PER_INDEXED * list.size()
                && list.size() <= ListIndex.ELEMENTS_MAX)
            note = new ListIndex(list, call.work());
        if (note instanceof ListIndex index) {
            call.keys().leaveNote(call.key(1), index);
            return index.remove(list, call.raw(3), start, wanted);
        }
        long removed = searchAndRemove(call, list, start, wanted);
        call.keys().leaveNote(call.key(1), new Searched(steps + call.work().steps()));
        return removed;
    }

    private static long searchAndRemove(Invocation call, Tree list, ListEnd start, long wanted) {
        var matches = new Matches(call, list, start, call.raw(3));
        var positions = new ArrayList<Long>();
        while (positions.size() < wanted) {
            long position = matches.next();
            if (position < 0) break;
            call.work().hold(1, 0);
            positions.add(position);
        }
        remove(list, start == ListEnd.RIGHT ? positions : positions.reversed());
        return positions.size();
    }

    /// Removes neighbours together.
    ///
    /// @param positions in descending order, so that a removal does not shift the others
    private static void remove(Tree list, List<Long> positions) {
        int i = 0;
        while (i < positions.size()) {
            long to = positions.get(i++) + 1;
            long from = to - 1;
            for (; i < positions.size() && positions.get(i) == from - 1; i++)
                from--;
            list.removeRange(from, to);
        }
    }

    static void lpos(Invocation call) {
        long rank = 1;
        long count = -1;
        long comparisonsMax = 0;
        for (int i = 3; i < call.count(); i += 2) {
            if (i + 1 == call.count()) throw CommandError.syntax();
            if (call.is(i, "rank")) {
                rank = call.integer(i + 1);
                if (rank == 0) throw new CommandError(ZERO_RANK);
            } else if (call.is(i, "count")) {
                count = call.integer(i + 1, 0, Long.MAX_VALUE, "ERR COUNT can't be negative");
            } else if (call.is(i, "maxlen")) {
                comparisonsMax = call.integer(i + 1, 0, Long.MAX_VALUE,
                        "ERR MAXLEN can't be negative");
            } else {
                throw CommandError.syntax();
            }
        }
        var list = ListCommands.find(call, 1);
        List<Long> positions = List.of();
        if (list != null) {
            var matches = new Matches(call, list, rank < 0 ? ListEnd.RIGHT : ListEnd.LEFT,
                    call.raw(2));
            if (comparisonsMax > 0) matches.comparisonsLeft = comparisonsMax;
            positions = select(matches, rank < 0 ? -rank : rank, count);
        }
        if (count >= 0) call.reply().array(positions.size());
        positions.forEach(call.reply()::integer);
        if (count < 0 && positions.isEmpty()) call.reply().nullBulkString();
    }

    /// @param rank  of the first match to return. The smallest number skips none and ignores the
    ///              count, as in Redis, where it overflows too
    /// @param count 0 for all matches, and -1 for one
    private static List<Long> select(Matches matches, long rank, long count) {
        var positions = new ArrayList<Long>();
        for (long seen = 1;; seen++) {
            long position = matches.next();
            if (position < 0) return positions;
            if (seen < rank) continue;
            matches.work.hold(1, 0);
            positions.add(position);
            if (count < 0 || (count > 0 && seen - rank + 1 >= count)) return positions;
        }
    }
}
