package org.bellwether.redis.sort;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The options of one `SORT`.
final class SortOptions {
    boolean isDescending;
    boolean isAlphabetic;
    /// False after a pattern of `BY` that has no `*`, such as `nosort`.
    boolean sorts = true;
    @Nullable
    LookupPattern by;
    final List<LookupPattern> gets = new ArrayList<>();
    @Nullable
    Bytes target;
    private long offset;
    private long count = -1;

    SortOptions(Invocation call) {
        for (int i = 2; i < call.count(); i++) {
            int left = call.count() - i - 1;
            if (call.is(i, "asc") || call.is(i, "desc")) {
                isDescending = call.is(i, "desc");
            } else if (call.is(i, "alpha")) {
                isAlphabetic = true;
            } else if (call.is(i, "limit") && left >= 2) {
                offset = call.integer(++i);
                count = call.integer(++i);
            } else if (call.is(i, "store") && left >= 1 && call.writes()) {
                target = call.key(++i);
            } else if (call.is(i, "by") && left >= 1) {
                by = new LookupPattern(call, call.raw(++i));
                sorts &= by.hasWildcard();
            } else if (call.is(i, "get") && left >= 1) {
                gets.add(new LookupPattern(call, call.raw(++i)));
            } else {
                throw CommandError.syntax();
            }
        }
    }

    /// Returns the position of the first element that `LIMIT` keeps of this many.
    long from(long size) {
        return Math.clamp(offset, 0, size);
    }

    /// Returns the position after the last one.
    long to(long size) {
        return count < 0 ? size : from(size) + Math.min(count, size - from(size));
    }
}
