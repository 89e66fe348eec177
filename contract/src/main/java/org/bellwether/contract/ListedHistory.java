package org.bellwether.contract;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Consistency;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Txn;
import org.bellwether.api.TxnRead;

/// Begins the history of a range before a client lists it, because the client may watch from the
/// revision of that listing. The listing never fails for this.
public final class ListedHistory {
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);
    private static final int RANGES_MAX = 16;

    private ListedHistory() {}

    /// @param consistency of the listing
    /// @param list        gets the rest of the timeout, when this node has the histories or has given up
    public static void beginFor(KeyValueStore store, Read read, Consistency consistency,
            Duration timeout, Consumer<Duration> list) {
        var ranges = listedBy(read);
        if (ranges.stream().allMatch(range -> store.historyOf(range) == HistoryState.KEPT)) {
            list.accept(timeout);
            return;
        }
        long beganNanos = System.nanoTime();
        var part = timeout.dividedBy(4);
        Runnable goOn = () -> list.accept(Collections
                .max(List.of(part, timeout.minusNanos(System.nanoTime() - beganNanos))));
        // Later pages need the history. Only a read that can do without the leader gives up early.
        var wait = consistency.equals(Consistency.LINEARIZABLE)
                ? timeout.dividedBy(2)
                : Collections.min(List.of(part, WAIT_MAX));
        // A node that has just started knows neither the leader nor the settings.
        store.awaitCaughtUp(consistency, part, _ -> begin(store, ranges, wait, goOn));
    }

    private static void begin(KeyValueStore store, List<KeyRange> ranges, Duration wait,
            Runnable then) {
        var missing = ranges.stream()
                .filter(range -> store.historyOf(range) == HistoryState.NOT_BEGUN).distinct()
                .limit(RANGES_MAX).toList();
        if (missing.isEmpty() || store.node().leader() == null) {
            then.run();
            return;
        }
        int[] left = {missing.size()};
        Consumer<Outcome> done = _ -> {
            if (--left[0] == 0) then.run();
        };
        for (var range : missing) {
            store.write(new ExpectWatch(range), wait, outcome -> {
                // A local read could otherwise return a revision from before the history.
                if (outcome instanceof Outcome.Applied(var _, var at))
                    store.awaitCaughtUp(new Consistency.AtLeast(at), wait, done);
                else
                    done.accept(outcome);
            });
        }
    }

    /// Single keys in a transaction begin no history, because a cache is read that way too.
    private static List<KeyRange> listedBy(Read read) {
        var ranges = new ArrayList<KeyRange>(0);
        if (read instanceof RangeRead page && isListing(page)) ranges.add(page.range());
        if (read instanceof TxnRead(var txn)) {
            txn.forEach(_ -> {}, op -> {
                if (op instanceof Txn.Get(var page) && isListing(page) && !page.range().isOneKey())
                    ranges.add(page.range());
            });
        }
        return ranges;
    }

    private static boolean isListing(RangeRead read) {
        return read.at() == null && read.shows() != RangeRead.Shows.COUNT
                && !read.range().isEmpty();
    }
}
