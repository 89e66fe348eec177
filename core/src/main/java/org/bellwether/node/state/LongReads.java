package org.bellwether.node.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Read;
import org.bellwether.machine.Machine;
import org.bellwether.node.parts.BackgroundThread;
import org.bellwether.node.parts.NodeParts;
import org.bellwether.node.parts.PendingCall;
import org.bellwether.node.parts.PendingRead;
import org.bellwether.storage.SnapshotStorage;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Answers reads that take too long for the event loop, such as `HGETALL` of a million fields. Each runs in the background, on
/// a view of the moment at which it was due, so it is as atomic and as fresh as any other read.
final class LongReads {
    private static final int WAITING_MAX = 64;
    /// A step allocates some bytes that stay in use until the read ends, so the heap limits the steps.
    private static final int HEAP_BYTES_PER_STEP = 24;
    /// A reply exists up to three times while it grows and is copied.
    private static final int HEAP_PER_REPLY = 12;
    private static final Outcome TIMEOUT = new Outcome.Overloaded(Busy.FULL,
            "this node has not finished the long read in time");

    private final SnapshotStorage storage;
    private final Machine machine;
    private final BackgroundThread background;
    private final long stepsMax;
    private final int replyBytesMax;

    /// Their reads are not started yet. One runs at a time, so that only one reply is in the making.
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private @Nullable Waiting running;

    private record Waiting(Read.Plain read, PendingRead caller, View view) {}

    LongReads(NodeParts parts, BackgroundThread background, long heapBytes) {
        this.storage = parts.storage();
        this.machine = parts.machine();
        this.background = background;
        this.stepsMax = Math.min(Limits.LONG_READ_STEPS_MAX, heapBytes / HEAP_BYTES_PER_STEP);
        this.replyBytesMax = (int) Math.min(Limits.LONG_READ_BYTES_MAX, heapBytes / HEAP_PER_REPLY);
    }

    void add(Read.Plain read, PendingRead caller) {
        if (waiting.size() == WAITING_MAX) {
            caller.answer(
                    new Outcome.Overloaded(Busy.FULL, WAITING_MAX + " long reads are waiting"));
            return;
        }
        waiting.addLast(new Waiting(read, caller, storage.view()));
        startNext();
    }

    private void startNext() {
        while (running == null && !waiting.isEmpty()) {
            var next = waiting.removeFirst();
            var caller = next.caller.readCaller();
            var refusal = caller == null ? null : caller.refusal();
            if (refusal != null) next.caller.answer(refusal);
            if (next.caller.isAnswered()) {
                next.view.close();
            } else {
                start(next);
            }
        }
    }

    private void start(Waiting next) {
        running = next;
        background.read(() -> {
            try (var view = next.view) {
                return machine.read(view, next.read, stepsMax, replyBytesMax);
            }
        }, outcome -> end(next, outcome),
                why -> end(next, new Outcome.Overloaded(Busy.NOT_READY, why)));
    }

    private void end(Waiting ended, Outcome outcome) {
        running = null;
        ended.caller.answer(outcome);
        startNext();
    }

    void onHeartbeat(long nowNanos) {
        PendingCall.expire(callers(), nowNanos, TIMEOUT);
    }

    private List<PendingRead> callers() {
        return Stream.concat(Stream.ofNullable(running), waiting.stream()).map(Waiting::caller)
                .toList();
    }

    /// @param outcome for the callers that wait
    void close(Outcome outcome) {
        var callers = callers();
        waiting.forEach(each -> each.view.close());
        waiting.clear();
        PendingCall.answerAll(callers, outcome);
    }
}
