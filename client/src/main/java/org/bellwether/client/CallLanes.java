package org.bellwether.client;

import java.time.Duration;
import java.util.List;
import org.bellwether.api.Ack;
import org.bellwether.client.CallLane.Purpose;
import org.bellwether.fields.RemoteRequest;

/// Sorts calls into lanes. A reply waits for the slowest call of its request, so only calls that take
/// about equally long share a lane. Safe for several threads.
///
/// The lanes with numbered writes must together carry fewer calls at a time than a client has slots.
final class CallLanes {
    private static final int SMALL_WRITE_BYTES_MAX = 256 * 1024;

    private final CallLane writes;
    private final CallLane slowWrites;
    /// Renewals of leases, above all, which must not wait behind other writes.
    private final CallLane repeatableWrites;
    private final CallLane reads;
    /// These work without a quorum, so they must not wait behind reads that need one.
    private final CallLane localReads;
    /// Ranges, transactions and others whose results can be large.
    private final CallLane singleReads;
    private final CallLane watches;
    private final List<CallLane> all;

    CallLanes(KnownNodes nodes, NodeLine line) {
        int many = RemoteRequest.CALLS_MAX;
        writes = new CallLane(nodes, line, Purpose.WRITES, many, 1);
        slowWrites = new CallLane(nodes, line, Purpose.SLOW_WRITES, 1, 16);
        repeatableWrites = new CallLane(nodes, line, Purpose.WRITES, many, 2);
        reads = new CallLane(nodes, line, Purpose.READS, many, 2);
        localReads = new CallLane(nodes, line, Purpose.READS, many, 2);
        singleReads = new CallLane(nodes, line, Purpose.READS, 1, 32);
        watches = new CallLane(nodes, line, Purpose.WATCHES, 1, 4_096);
        all = List.of(writes, slowWrites, repeatableWrites, reads, localReads, singleReads,
                watches);
    }

    void add(OpenCall call) {
        var lane = switch (call) {
            case OpenWrite it when it.ack == Ack.ALL || it.bytes() > SMALL_WRITE_BYTES_MAX ->
                slowWrites;
            case OpenWrite it -> it.needsNumber ? writes : repeatableWrites;
            case OpenRead it when it.waitsForChanges -> watches;
            case OpenRead it when !it.mayShare -> singleReads;
            case OpenRead it -> it.isLocal ? localReads : reads;
        };
        lane.add(call);
    }

    void onTick() {
        all.forEach(CallLane::onTick);
    }

    /// @param wait for the open writes
    void close(Duration wait) {
        all.forEach(CallLane::refuseNewCalls);
        long deadlineNanos = System.nanoTime() + wait.toNanos();
        for (var lane : List.of(writes, slowWrites, repeatableWrites))
            lane.awaitIdle(deadlineNanos);
        all.forEach(CallLane::abort);
    }
}
