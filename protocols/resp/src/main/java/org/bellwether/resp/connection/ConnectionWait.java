package org.bellwether.resp.connection;

import java.util.Objects;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.api.Wait;
import org.bellwether.api.WaitForm;
import org.bellwether.api.WaitingCall;
import org.bellwether.redis.command.HandledCommand;
import org.bellwether.redis.stream.StreamWaits;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormat;
import org.jspecify.annotations.Nullable;

/// The blocking command of one connection, such as `BLPOP`. It runs alone, and the requests behind
/// it wait. In a pipeline it is first *tried* as a [BlockingStep], so that it shares a commit.
public final class ConnectionWait {
    private static final RespRequest.Reply NO_REPLY = _ -> {
    };
    private static final ReplyFormat FORMAT = (result, out) -> {
        if (result instanceof Result.Output(var reply)) {
            out.encoded(reply.array());
        } else {
            out.nullArray();
        }
    };

    private final RespConnection connection;
    private final GroupReads groupReads;
    /// Null unless a blocking command is running.
    private @Nullable RespRequest request;
    private Wait wait = Wait.ENDED;
    /// Replaces the empty reply of a wait that is ended early.
    private RespRequest.@Nullable Reply earlyReply;
    /// Whether the connection must end, so that no later command may wait either.
    private boolean isFinal;
    /// Whether the next blocking command closes the connection in place of running.
    private boolean isRetired;
    private boolean hasFoundData;
    /// As in Redis, the timeout of a command begins when those before it have stopped blocking.
    private long unblockedNanos;

    ConnectionWait(RespConnection connection) {
        this.connection = connection;
        this.unblockedNanos = connection.nowNanos();
        this.groupReads = new GroupReads(connection);
    }

    /// Returns the call of a request; null if it never waits.
    static @Nullable StoreCall callOf(Action action, Arguments arguments, boolean isResp3) {
        if (!(Action.plannerOf(action) instanceof HandledCommand command)) return null;
        var call = new StoreCall(command, arguments.allBytes(), isResp3);
        return WaitingCall.mayWait(call) ? call : null;
    }

    /// Whether a blocking command may be tried. A connection that is not plain would notice a
    /// second start, and only a wait outlasts a missing leader.
    ///
    /// @param followsTry whether another command is being tried, which has passed these checks
    boolean mayTry(RespRequest next, boolean followsTry) {
        var session = connection.session();
        if (isFinal || next.mustWait() || !(next.mayWrite() || session.reads().areLinearizable()))
            return false;
        return followsTry || (session.isPlain() && connection.store().allowsSequences()
                && session.server().store().node().leaderServes());
    }

    /// Whether the last blocking command has returned data, so that the next may find some too.
    boolean hasFoundData() {
        return hasFoundData;
    }

    /// @param started [blocks][RespRequest#blocks], or [is tried][RespRequest#isTried]
    void start(RespRequest started) {
        var denial = started.denial();
        if (denial != null) throw new CommandError(denial.error());
        if (isRetired) {
            started.answer(NO_REPLY);
            connection.endSilently();
            return;
        }
        var session = connection.session();
        started.expectOutcome(FORMAT);
        var call = connection.pops().begin(started, Objects
                .requireNonNull(callOf(started.action(), started.arguments(), session.isResp3())));
        if (call == null) return;
        var waiting = new WaitingCall(session.database(), call);
        if (started.isTried()) {
            started.submit(new BlockingStep(started, waiting));
            return;
        }
        request = started;
        boolean isOfGroup = call.signature().waitForm() == WaitForm.GROUP_READ;
        if (isOfGroup) groupReads.showConsumerAlive(started, waiting);
        long waitedNanos = connection.nowNanos() - Math.max(started.arrivedNanos(), unblockedNanos);
        var done = new RequestCaller(started, waitedNanos, outcome -> onOutcome(started, outcome));
        var begun = isOfGroup && StreamWaits.claims(started.arguments())
                ? groupReads.claimOrWait(started, waiting, done)
                : session.server().store().await(waiting, session.reads().next(), done);
        if (request == null) return;
        wait = begun;
        if (isFinal) wait.end();
    }

    private void onOutcome(RespRequest answered, Outcome outcome) {
        var reply = earlyReply;
        hasFoundData = outcome instanceof Outcome.Applied(Result.Output _, var _);
        request = null;
        wait = Wait.ENDED;
        if (!isFinal) earlyReply = null;
        if (reply != null && outcome instanceof Outcome.Applied(Result.Absent _, var _)) {
            answered.answer(reply);
            if (isFinal) connection.endSilently();
        } else {
            answered.accept(outcome);
        }
    }

    void afterReply(RespRequest answered) {
        if (answered.step() == null && (answered.blocks() || answered.name().startsWith("wait")))
            unblockedNanos = connection.nowNanos();
    }

    /// Whether a command has found nothing, and waits.
    public boolean isBlocked() {
        return wait.isBlocked();
    }

    /// Ends the running command, unless the leader is taking an element for it.
    ///
    /// @param error the reply; null for that of a timeout
    /// @return whether there is such a command
    public boolean unblock(@Nullable String error) {
        if (request == null) return false;
        if (error != null && !isFinal) earlyReply = out -> out.error(error);
        wait.end();
        return true;
    }

    /// Called when the client has closed the connection, or its side of it. As in Redis, it gets no reply.
    void onClientGone() {
        endForever();
    }

    /// Called when the client must continue with another node. A command that has taken nothing
    /// closes the connection without a reply, because workers exit at an error.
    void onRetired() {
        isRetired = true;
        endForever();
    }

    boolean isRetired() {
        return isRetired;
    }

    private void endForever() {
        isFinal = true;
        earlyReply = NO_REPLY;
        wait.end();
    }

    void onSecurityChanged() {
        if (request == null) return;
        var denial = request.denial();
        if (!connection.session().auth().isAuthenticated()) {
            unblock("NOAUTH Authentication required.");
        } else if (denial != null) {
            unblock(denial.error());
        }
    }
}
