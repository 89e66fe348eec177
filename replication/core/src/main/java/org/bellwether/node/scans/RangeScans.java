package org.bellwether.node.scans;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Result;
import org.bellwether.machine.range.RangePage;
import org.bellwether.machine.range.SortedKeys;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.background.TableReader;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingRead;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Reads the pages of ranges that the loop cannot look up, one at a time in the background.
///
/// A read holds no view while it waits. All that arrive during one round share the view of the next,
/// which is at least as fresh as they need. So writes between the reads cost no further views.
public final class RangeScans implements TableReader {

    private static final Outcome TIMEOUT = new Outcome.Overloaded(Outcome.Busy.FULL,
            "this node has not read the range in time");

    private final LocalState state;
    private final BackgroundThread background;
    private final NodeContext context;
    private final RangeIndexer indexer;
    private final List<PendingRead> arrived = new ArrayList<>();
    /// Its first read is running.
    private final Deque<DueScan> round = new ArrayDeque<>();
    /// Null between rounds.
    private @Nullable View view;

    private record DueScan(RangeRead read, PendingRead caller, @Nullable SortedKeys index) {}

    public RangeScans(LocalState state, BackgroundThread background, NodeContext context,
            RangeIndexer indexer) {
        this.state = state;
        this.background = background;
        this.context = context;
        this.indexer = indexer;
    }

    public int size() {
        return arrived.size() + round.size();
    }

    /// @param caller of a [RangeRead]
    public void add(PendingRead caller) {

        arrived.add(caller);
        if (view == null) beginRound();
    }

    private void beginRound() {

        for (var caller : arrived) {
            var read = (RangeRead) caller.read;
            round.add(new DueScan(read, caller, state.machine().rangeIndex().keysOf(read.range())));
        }
        arrived.clear();
        view = state.storage().view();
        startNext(view);
    }

    private void startNext(View rows) {
        while (!round.isEmpty() && round.getFirst().caller.isAnswered())
            round.removeFirst();
        var next = round.peekFirst();
        if (next == null) {
            rows.close();
            view = null;
            if (!arrived.isEmpty()) beginRound();
            return;
        }
        background.read(() -> RangePage.of(rows, next.read, next.index),
                outcome -> end(rows, next, outcome),
                why -> end(rows, next, new Outcome.Overloaded(Outcome.Busy.NOT_READY, why)));
    }

    @SuppressWarnings("ReferenceEquality")
    private void end(View rows, DueScan ended, Outcome outcome) {
        if (rows == view && outcome instanceof Outcome.Applied(Result.Range page, var _))
            indexer.onScanned(ended.read, page);
        ended.caller.answer(outcome);
        if (rows == view) startNext(rows);
    }

    private List<PendingRead> callers() {
        return Stream.concat(round.stream().map(DueScan::caller), arrived.stream()).toList();
    }

    public void onHeartbeat(TimeoutCheck now) {
        indexer.onHeartbeat(now.nanos());
        PendingCall.expire(callers(), now, TIMEOUT);
    }

    /// Fails the reads that have no view yet, because a repair may install older tables.
    @Override
    public void tablesSuspected() {
        var callers = List.copyOf(arrived);
        arrived.clear();
        indexer.cancel();
        PendingCall.answerAll(callers, context.notReady());
    }

    @Override
    public void close(Outcome outcome) {
        var callers = callers();
        arrived.clear();
        round.clear();
        if (view != null) view.close();
        view = null;
        indexer.cancel();
        PendingCall.answerAll(callers, outcome);
    }
}
