package org.bellwether.node.writes;

import java.time.Duration;
import org.bellwether.api.PatientCaller;
import org.bellwether.node.requests.PendingWrite;

/// Moves a pipeline behind the other waiting writes once it has had its turn (ADR 4). Admission
/// goes by past execution times, so it lets many slow commands in if such commands were quick.
///
/// Only the order within a pipeline is promised, so any other write may overtake one.
final class PipelineTurn {
    private static final long TURN_NANOS = Duration.ofMillis(25).toNanos();

    private final Inbox inbox;
    private long pipelineId = PatientCaller.NO_PIPELINE;
    /// The time of that pipeline's writes since another write has run.
    private long usedNanos;

    PipelineTurn(Inbox inbox) { this.inbox = inbox; }

    void onExecuted(PendingWrite write, long nanos) {
        long id = write.pipelineId();
        usedNanos = id == pipelineId ? usedNanos + nanos : nanos;
        pipelineId = id;
    }

    /// A write that is too slow for the loop takes a whole turn.
    void onSlowWrite(PendingWrite write) { onExecuted(write, TURN_NANOS); }

    /// Called while all writes that have not run are in the inbox.
    void endIfOver() {
        if (usedNanos < TURN_NANOS || pipelineId == PatientCaller.NO_PIPELINE) return;
        usedNanos = 0;
        inbox.moveToEnd(write -> write.pipelineId() == pipelineId);
    }
}
