package org.bellwether.resp.connection;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.bellwether.frontend.Capability;
import org.bellwether.redis.toolkit.Arguments;

/// Lets clients take turns. The leader runs writes in the order of their arrival, so a pipeline of
/// slow scripts would delay all other clients until its end. A connection therefore has only as
/// many scripts in the store as are expected to run for 100 ms together. A pipeline of fast scripts
/// stays full, however long the way to the leader is.
///
/// The estimates come from the times that the leader has reported to this connection.
public final class ScriptWindow {
    private static final long WINDOW_MICROS = 100_000;
    /// The estimate for a script that has not run yet. It falls while such scripts turn out to be
    /// fast, because some clients put their arguments into the text.
    private static final long NEW_SCRIPT_MICROS_MAX = WINDOW_MICROS / 8;
    private static final long NEW_SCRIPT_MICROS_MIN = WINDOW_MICROS / 64;
    private static final int SLOTS = 64;

    /// The estimates for the started scripts and transactions, in their order.
    private final Deque<Long> started = new ArrayDeque<>(0);
    private long startedMicros;
    private long newScriptMicros = NEW_SCRIPT_MICROS_MAX;
    /// By the hash of the script. Empty until a script has run.
    private Estimate[] estimates = {};

    private record Estimate(int scriptHash, long micros) {}

    /// One script can always start.
    boolean hasRoomFor(RespRequest next) {
        if (startedMicros == 0) return true;
        long micros = microsOf(next);
        return micros == 0 || startedMicros + micros <= WINDOW_MICROS;
    }

    void onStarted(RespRequest request) {
        if (!request.hasEffectsInReply()) return;
        started.addLast(microsOf(request));
        startedMicros += started.getLast();
    }

    void onEnded(RespRequest request) {
        if (request.hasEffectsInReply()) startedMicros -= started.removeFirst();
    }

    /// An older leader reports no times, and stops a script after about 40 ms.
    private long microsOf(RespRequest request) {
        if (request.isExec()) {
            long micros = 0;
            for (var queued : request.session().multi().queued())
                micros += microsOf(queued);
            return micros;
        }
        return request.action() instanceof Action.RunsScript
                && Capability.SCRIPTS_AS_WRITES.isIn(request.session().server().store())
                        ? microsOf(request.arguments())
                        : 0;
    }

    /// Takes the time for which a script has run.
    ///
    /// @param call the command that names the script
    public void onRan(Arguments call, Duration time) {
        long micros = Math.min(time.toNanos() / 1_000, WINDOW_MICROS);
        if (estimates.length == 0) estimates = new Estimate[SLOTS];
        int hash = hashOf(call);
        var before = estimates[slotOf(hash)];
        if (before != null && before.scriptHash == hash) {
            micros = (before.micros + micros) / 2;
        } else {
            newScriptMicros = Math.clamp((newScriptMicros + micros) / 2, NEW_SCRIPT_MICROS_MIN,
                    NEW_SCRIPT_MICROS_MAX);
        }
        estimates[slotOf(hash)] = new Estimate(hash, micros);
    }

    private long microsOf(Arguments call) {
        if (estimates.length == 0) return newScriptMicros;
        int hash = hashOf(call);
        var known = estimates[slotOf(hash)];
        return known != null && known.scriptHash == hash ? known.micros : newScriptMicros;
    }

    /// The first argument is the text, the SHA-1 or the name of the function.
    private static int hashOf(Arguments call) {
        return Arrays.hashCode(call.raw(1));
    }

    private static int slotOf(int hash) {
        return Math.floorMod(hash ^ hash >>> 16, SLOTS);
    }
}
