package org.bellwether.redis.list;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.ValueSearch;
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

    /// A search from one end of a list.
    private record Search(ListEnd start, int valueAt, long comparisonsMax) {
        /// Returns the positions of up to `wanted` matches, after the skipped ones.
        List<Long> positions(Invocation call, Tree list, long skipped, long wanted) {
            var positions = new ArrayList<Long>();
            long[] seen = {0};
            LongPredicate collect = position -> {
                if (seen[0]++ < skipped) return true;
                call.work().hold(1, 0);
                positions.add(position);
                return positions.size() < wanted;
            };
            var search = new ValueSearch(list, call.raw(valueAt), start == ListEnd.RIGHT,
                    comparisonsMax);
            if (!call.isReplayOfVersion4())
                search.run(collect);
            else
                search.runWithCursor(collect);
            return positions;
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
        var found = new Search(ListEnd.LEFT, 3, Long.MAX_VALUE).positions(call, list, 0, 1);
        long pivot = found.isEmpty() ? -1 : found.getFirst();
        if (pivot >= 0) {
            list.insert(isAfter ? pivot + 1 : pivot, call.raw(4));
            call.keys().announce(call.key(1), "linsert");
        }
        call.reply().integer(pivot < 0 ? -1 : list.size());
    }

    static void lrem(Invocation call) {
        long count = signedCount(call, 2);
        var list = ListCommands.find(call, 1);
        if (list == null) {
            call.reply().integer(0);
            return;
        }
        long wanted = count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
        var start = count < 0 ? ListEnd.RIGHT : ListEnd.LEFT;
        long removed = call.isReplayOfVersion4()
                ? searchAndRemove(call, list, start, wanted)
                : removeWithNotes(call, list, start, wanted);
        if (removed > 0) call.keys().announce(call.key(1), "lrem");
        call.reply().integer(removed);
    }

    /// Parses a number whose sign is the direction of a search.
    private static long signedCount(Invocation call, int index) {
        long count = call.integer(index);
        if (count != Long.MIN_VALUE || call.isReplayOfVersion4()) return count;
        throw new CommandError("ERR value is out of range, value must between " + -Long.MAX_VALUE
                + " and " + Long.MAX_VALUE);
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
        var positions = new Search(start, 3, Long.MAX_VALUE).positions(call, list, 0, wanted);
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
                rank = signedCount(call, i + 1);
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
            var search = new Search(rank < 0 ? ListEnd.RIGHT : ListEnd.LEFT, 2,
                    comparisonsMax == 0 ? Long.MAX_VALUE : comparisonsMax);
            // As in Redis, the smallest rank overflows: it skips no match, and ignores the count.
            boolean overflows = rank == Long.MIN_VALUE;
            long wanted = count < 0 ? 1 : count == 0 || overflows ? Long.MAX_VALUE : count;
            positions = search.positions(call, list, overflows ? 0 : Math.abs(rank) - 1, wanted);
        }
        if (count >= 0) call.reply().array(positions.size());
        positions.forEach(call.reply()::integer);
        if (count < 0 && positions.isEmpty()) call.reply().nullBulkString();
    }
}
