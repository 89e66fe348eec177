package org.bellwether.resp.connection;

import java.time.Duration;
import java.util.Arrays;
import org.bellwether.api.Outcome;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.ParsedRequest;
import org.jspecify.annotations.Nullable;

/// The permits of one connection; see [Admission]. A permit is as large as the time that the store
/// has reported for such requests. So a pipeline of quick commands stays full, however long the
/// way to the leader is.
final class AdmissionShare {
    /// The estimate for a command that has not run yet, and whose work grows with the stored data.
    private static final long NEW_COMMAND_NANOS = Admission.WINDOW_NANOS / 32;
    /// The estimate for a script that has not run yet. It falls while such scripts turn out to be
    /// fast, because some clients put their arguments into the text.
    private static final long NEW_SCRIPT_NANOS_MAX = Admission.WINDOW_NANOS / 9;
    private static final long NEW_SCRIPT_NANOS_MIN = Admission.WINDOW_NANOS / 65;

    private final Admission admission;
    private final CostEstimates estimates = new CostEstimates(64);
    private long newScriptNanos = NEW_SCRIPT_NANOS_MAX;
    private long heldNanos;

    AdmissionShare(Admission admission) {
        this.admission = admission;
    }

    boolean hasPermitFor(ReceivedRequest next) {
        return heldNanos == 0 || admission.fitsIntoShare(heldNanos + costOf(next));
    }

    /// Only pipelined requests take a permit. Others run alone, and some of them block.
    void takePermit(ReceivedRequest request) {
        if (heldNanos == 0) admission.onBusy();
        request.permitNanos = costOf(request);
        heldNanos += request.permitNanos;
    }

    /// Called when a request has its outcome, or will get none.
    void returnPermit(ReceivedRequest request, @Nullable Outcome outcome) {
        if (request.permitNanos == 0) return;
        heldNanos -= request.permitNanos;
        request.permitNanos = 0;
        if (heldNanos == 0) admission.onIdle();
        if (!(outcome instanceof Outcome.Applied) || isScript(request)) return;
        estimates.add(request.name().hashCode(), request.executionNanos());
        admission.estimates.add(request.name().hashCode(), request.executionNanos());
    }

    long heldNanos() {
        return heldNanos;
    }

    private long costOf(ReceivedRequest request) {
        return Admission.REQUEST_NANOS + Admission.BYTE_NANOS * request.bytes()
                + (request.isExec() ? nanosOfTransaction(request) : nanosOf(request));
    }

    /// The other commands of a transaction report no times of their own.
    private long nanosOfTransaction(ReceivedRequest exec) {
        long measured = measuredNanos(exec);
        long ofParts = 0;
        for (var queued : exec.session().multi().queued())
            if (isScript(queued) || measured == CostEstimates.UNKNOWN) ofParts += nanosOf(queued);
        return Math.max(measured, ofParts);
    }

    private long nanosOf(ParsedRequest request) {
        if (isScript(request)) return nanosOfScript(request);
        long measured = measuredNanos(request);
        if (measured != CostEstimates.UNKNOWN) return measured;
        var command = request.command();
        return command == null || command.is(CommandFlag.FAST) || command.name().equals("set")
                ? 0
                : NEW_COMMAND_NANOS;
    }

    private long measuredNanos(ParsedRequest request) {
        int hash = request.name().hashCode();
        long nanos = estimates.nanosOf(hash);
        return nanos == CostEstimates.UNKNOWN ? admission.estimates.nanosOf(hash) : nanos;
    }

    private static boolean isScript(ParsedRequest request) {
        return request.action() instanceof Action.RunsScript;
    }

    private long nanosOfScript(ParsedRequest request) {
        long nanos = estimates.nanosOf(hashOf(request.arguments()));
        return nanos == CostEstimates.UNKNOWN ? newScriptNanos : nanos;
    }

    /// Takes the time for which a script has run, also within a transaction.
    ///
    /// @param call the command that names the script
    void onScriptRan(Arguments call, Duration time) {
        int hash = hashOf(call);
        if (estimates.nanosOf(hash) == CostEstimates.UNKNOWN)
            newScriptNanos = Math.clamp((newScriptNanos + time.toNanos()) / 2, NEW_SCRIPT_NANOS_MIN,
                    NEW_SCRIPT_NANOS_MAX);
        estimates.add(hash, time.toNanos());
    }

    /// The first argument is the text, the SHA-1 or the name of the function.
    private static int hashOf(Arguments call) {
        return Arrays.hashCode(call.raw(1));
    }
}
