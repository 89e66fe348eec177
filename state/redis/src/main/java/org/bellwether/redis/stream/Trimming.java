package org.bellwether.redis.stream;

import java.util.List;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The options with which `XADD` and `XTRIM` remove the oldest entries.
final class Trimming {
    /// With `~`, Redis removes only whole nodes, which hold this many entries unless they are long.
    static final int NODE_ENTRIES = 100;

    private static final long DEFAULT_LIMIT = 100L * NODE_ENTRIES;
    private static final long ABSENT = -1;

    private final Invocation call;
    private long lengthMax = ABSENT;
    private @Nullable StreamId idMin;
    private boolean isApproximate;
    private @Nullable GroupReferences references;
    private long limit = ABSENT;

    Trimming(Invocation call) {
        this.call = call;
    }

    /// Parses the option at this argument, and returns the index after it; the same index if there is no such option.
    int parse(int index) {
        var choice = references == null ? GroupReferences.at(call, index) : null;
        if (choice != null) {
            references = choice;
            return index + 1;
        }
        if (index + 1 >= call.count()) return index;
        if (call.is(index, "limit")) {
            limit = call.integer(index + 1);
            if (limit < 0) throw new CommandError("ERR The LIMIT argument must be >= 0.");
            return index + 2;
        }
        boolean isByLength = call.is(index, "maxlen");
        if (!isByLength && !call.is(index, "minid")) return index;
        if (hasThreshold())
            throw syntax("MAXLEN and MINID options at the same time are not compatible");
        int at = index + 1;
        if (at + 1 < call.count()) {
            isApproximate = call.is(at, "~");
            if (isApproximate || call.is(at, "=")) at++;
        }
        if (isByLength) {
            lengthMax = call.integer(at);
            if (lengthMax < 0) throw new CommandError("ERR The MAXLEN argument must be >= 0.");
        } else {
            idMin = StreamArguments.id(call, at);
        }
        return at + 1;
    }

    /// Checks the combination of the parsed options.
    ///
    /// @param needsThreshold whether the command is `XTRIM`
    void check(boolean needsThreshold) {
        if (limit > 0 && !hasThreshold())
            throw syntax("LIMIT cannot be used without specifying a trimming strategy");
        if (needsThreshold && !hasThreshold())
            throw syntax("XTRIM must be called with a trimming strategy");
        if (limit != ABSENT && !isApproximate)
            throw syntax("LIMIT cannot be used without the special ~ option");
    }

    /// Removes entries, announces that, and returns their number.
    long apply(StoredStream stream) {
        if (!hasThreshold()) return 0;
        long count = idMin == null ? stream.length() - lengthMax : stream.countBefore(idMin);
        if (isApproximate)
            count = keepsReferences() ? inWholeNodes(stream, count) : withinLimit(stream, count);
        if (count > 0) count = remove(stream, count);
        if (count <= 0) return 0;
        call.keys().announce(call.key(1), "xtrim");
        return count;
    }

    /// Returns how many entries were removed.
    private long remove(StoredStream stream, long count) {
        var groups = keepsReferences() ? List.<ConsumerGroup>of() : stream.groups();
        if (references == null || groups.isEmpty()) {
            stream.removeAt(0, count);
            return count;
        }
        // No group has acknowledged an entry after the position of the slowest one.
        long end = references == GroupReferences.ACKED
                ? groups.stream().mapToLong(group -> stream.countThrough(group.lastId())).min()
                        .orElseThrow()
                : count;
        if (idMin != null) end = Math.min(end, count);
        long kept = 0;
        long removed = 0;
        while (removed < count && kept + removed < end) {
            if (references.release(groups, StreamId.atEndOf(stream.at(kept).key()))) {
                stream.removeAt(kept, 1);
                removed++;
            } else {
                kept++;
            }
        }
        return removed;
    }

    private long inWholeNodes(StoredStream stream, long excess) {
        long count = Math.min(excess, entriesMax());
        // In Redis the last node ends with a deleted entry if that was the newest.
        boolean takesLastNode = count == stream.length()
                && (idMin == null || idMin.isAfter(stream.maxDeletedId()));
        return takesLastNode ? count : count - count % NODE_ENTRIES;
    }

    /// With `DELREF` and `ACKED`, Redis also removes a part of a node, if the whole node is within the limit.
    private long withinLimit(StoredStream stream, long excess) {
        long max = entriesMax();
        return stream.length() <= max ? excess : Math.min(excess, max - max % NODE_ENTRIES);
    }

    private long entriesMax() {
        return limit == 0 ? Long.MAX_VALUE : limit > 0 ? limit : DEFAULT_LIMIT;
    }

    private boolean keepsReferences() {
        return references == null || references == GroupReferences.KEEPREF;
    }

    private boolean hasThreshold() {
        return lengthMax != ABSENT || idMin != null;
    }

    private static CommandError syntax(String reason) {
        return new CommandError("ERR syntax error, " + reason);
    }
}
