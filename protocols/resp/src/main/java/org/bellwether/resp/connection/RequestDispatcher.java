package org.bellwether.resp.connection;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.resp.protocol.MessageOrder;
import org.bellwether.resp.protocol.RespWriter;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.ClientLine;
import org.bellwether.resp.session.QueuedTransaction;
import org.bellwether.resp.session.RespPortState;
import org.bellwether.resp.session.ServedCommand.Trait;
import org.bellwether.resp.session.Session;

/// Starts the requests of one connection. Each is refused, redirected, queued for a transaction, answered at once, or passed
/// to its command.
final class RequestDispatcher {
    private static final Outcome TIMED_OUT = new Outcome.Overloaded(Outcome.Busy.NO_LEADER,
            "no quorum completed the earlier writes to its keys in time");

    private final RespPortState server;
    private final Session session;
    private final PendingRequests pending;
    private final PortTurns.Turn turn;
    private final ConnectionWait blocking;
    private final FlowControl flow;
    private final AnsweredRequests answered;
    private final MessageOrder order;
    private final RespWriter out;
    private final RequestMemory memory;

    RequestDispatcher(ConnectionParts parts, PendingRequests pending, ConnectionWait blocking,
            FlowControl flow, AnsweredRequests answered) {
        this.server = parts.server();
        this.session = parts.session();
        this.turn = parts.turn();
        this.pending = pending;
        this.blocking = blocking;
        this.flow = flow;
        this.answered = answered;
        this.order = parts.output().order();
        this.out = parts.output().out();
        this.memory = parts.memory();
    }

    /// Starts a request that has arrived, or lets it wait.
    void add(ReceivedRequest request) {
        memory.addArguments(request);
        if (!pending.hasWaiting() && flow.mayStart(request))
            start(request);
        else
            pending.enqueue(request);
    }

    void startWaiting() {
        for (var next = pending.firstWaiting(); next != null
                && flow.mayStart(next); next = pending.firstWaiting()) {
            next.setStarted(turn.nanos());
            start(pending.removeWaiting());
        }
    }

    /// Fails the first waiting write; see [FlowControl#hasTimedOut].
    void failNext() {
        var request = pending.removeWaiting();
        session.begin(request.name());
        var started = pending.start(request);
        if (request.isExec()) session.multi().end();
        started.setFormat(ReplyFormats.OK);
        started.acceptOfWrite(TIMED_OUT);
    }

    /// As in Redis, a client may send commands and leave.
    void startAtClose() {
        while (pending.hasWaiting()
                && flow.mayStartAtClose(Objects.requireNonNull(pending.firstWaiting())))
            start(pending.removeWaiting());
    }

    private void start(ReceivedRequest request) {
        // Before the request, because it may change the protocol.
        session.tracking().sendInvalidations();
        if (flow.mayTry(request)) request.onTried();
        dispatch(request);
        if (!session.multi().isOpen()) session.tracking().onStarted(request.name());
    }

    private void dispatch(ReceivedRequest request) {
        session.begin(request.name());
        turn.limit().onRequest();
        boolean isFirstAttempt = request.attempt() == ReceivedRequest.Attempt.FIRST;
        if (isFirstAttempt) server.counters().commands++;
        // An invalid request gets its own error in every state of the connection.
        var command = request.command();
        if (command != null && !session.admit(command, request.arguments())) {
            refuse(request, "NOAUTH Authentication required.");
            return;
        }
        var multi = session.multi();
        if (!out.isResp3() && !session.subscriptions().isEmpty()
                && command != null && !command.is(Trait.WHILE_SUBSCRIBED)) {
            refuse(request, "ERR Can't execute '" + request.name()
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed"
                    + " in this context");
            return;
        }
        if (server.config().cluster() && redirect(request, multi)) return;
        var monitors = server.node().monitors();
        if (monitors.isActive() && command != null && !command.is(CommandFlag.ADMIN)
                && isFirstAttempt && request.denial() == null)
            monitors.show(session.database(), ClientLine.remote(session), request.arguments());
        if (request.joinsTransaction()) {
            answer(request, (_, _, reply) -> multi.queue(request, reply));
            return;
        }
        if (request.mayBlock()) {
            run(request, blocking::start);
            return;
        }
        switch (request.action()) {
            case Action.Immediate(var answer) -> {
                if (answer instanceof Action.Publisher publisher && !pending.isIdle())
                    startChecked(request, it -> it.submit(new MessageStep(it, publisher)));
                else if (isPermitted(request)) answer(request, answer);
            }
            case Action.Exclusive(var task, var _) -> {
                if (isPermitted(request)) run(request, task::start);
            }
            case Action.Reads(var planner) -> start(request, planner);
            case Action.Writes(var planner, var _) -> start(request, planner);
            case Action.RunsScript(var starter) -> startScript(request, starter);
        }
    }

    private void startScript(ReceivedRequest request, Action.ScriptStarter starter) {
        run(request, it -> {
            var denial = request.denial();
            if (denial != null) throw new CommandError(denial.error());
            starter.start(it);
        });
    }

    /// Refuses the request if the client may not start it.
    private boolean isPermitted(ReceivedRequest request) {
        var denial = request.denialBeforeStart();
        if (denial != null) refuse(request, denial.error());
        return denial == null;
    }

    private void refuse(ReceivedRequest request, String error) {
        answer(request, request.isExec()
                ? QueuedTransaction.aborted(error)
                : (_, _, reply) -> reply.error(error));
    }

    /// Sends a Redis Cluster client to another node if that node must serve the request.
    ///
    /// @return whether the request is answered by that
    private boolean redirect(ReceivedRequest request, QueuedTransaction multi) {
        boolean executes = multi.isOpen() && request.isExec();
        var error = server.redirection().errorFor(session,
                executes ? multi.queued() : List.of(request));
        if (error == null) return false;
        if (executes) {
            multi.end();
        } else {
            multi.markFailed();
            if (request.name().equals("watch")) multi.beginWatch();
        }
        answer(request, (_, _, reply) -> reply.error(error));
        return true;
    }

    /// Runs the request at once. Its reply waits for those of the running requests.
    private void answer(ReceivedRequest request, Action.Answer answer) {
        long errors = out.errorCount();
        int start = out.pendingBytes();
        long beganNanos = server.nowNanos();
        order.beginReply();
        try {
            answer.write(session, request.arguments(), out);
        } catch (CommandError refused) {
            out.error(refused.reply());
        }
        long nowNanos = server.nowNanos();
        request.addExecutionTime(nowNanos - beganNanos);
        answered.addImmediate(request, out.errorCount() - errors, nowNanos);
        order.endReply(session.replies().isMute());
        if (pending.isIdle())
            memory.release(request);
        else
            pending.add(request).answerEarly(out.takeAfter(start));
    }

    private void run(ReceivedRequest request, Consumer<StartedRequest> task) {
        var started = pending.start(request);
        if (session.tracking().isTrackingReads())
            started.tracking()
                    .trackReadsOf(request.isExec() ? session.multi().queued() : List.of(request));
        try {
            task.accept(started);
        } catch (CommandError refused) {
            started.refuse(refused);
        } catch (RuntimeException bug) {
            // The connection closes, and no answer will release this.
            memory.releaseReservation(request);
            throw bug;
        }
    }

    private void startChecked(ReceivedRequest request, Consumer<StartedRequest> task) {
        run(request, it -> {
            var denial = session.access().isAdmin() ? null : request.denialBeforeStart();
            if (denial != null) throw new CommandError(denial.error());
            task.accept(it);
        });
    }

    private void start(ReceivedRequest request, CommandPlan.Planner planner) {
        startChecked(request, it -> {
            if (request.hasLargePlan())
                LargePlans.start(it, planner);
            else
                it.perform(planner.planInDatabase(session, it.arguments()));
        });
    }
}
