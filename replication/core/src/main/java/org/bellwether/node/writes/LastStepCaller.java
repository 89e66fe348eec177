package org.bellwether.node.writes;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bellwether.api.Outcome;
import org.bellwether.api.PatientCaller;

/// The caller of the command that completes a write of several steps. It is cancelled with that write.
///
/// @param isCancelled see [PatientCaller#isCancelled]
record LastStepCaller(long patienceNanos, long pipelineId, Predicate<Boolean> isCancelled,
        Consumer<Outcome> reply) implements PatientCaller {
    @Override
    public boolean isCancelled(boolean isRepeat) {
        return isCancelled.test(isRepeat);
    }

    @Override
    public void accept(Outcome outcome) {
        reply.accept(outcome);
    }
}
