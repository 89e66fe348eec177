package org.bellwether.resp.connection;

import java.util.List;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.resp.connection.ServedCommand.Trait;
import org.bellwether.resp.protocol.MessageOrder;
import org.bellwether.resp.protocol.RespWriter;

/// Starts the requests of one connection. Each is refused, redirected, queued for a transaction, answered at once, or passed
/// to its command.
final class RequestDispatcher {
    private final RespPortState server;
    private final Session session;
    private final PendingRequests pending;
    private final MessageOrder order;
    private final RespWriter out;
    private final RequestMemory memory;

    RequestDispatcher(Session session, PendingRequests pending, MessageOrder order) {
        this.server = session.server();
        this.session = session;
        this.pending = pending;
        this.order = order;
        this.out = session.connection().out();
        this.memory = session.connection().memory();
    }

    /// Called when the request may start behind those that have started.
    void start(RespRequest request) {
        // Before the request, because it may change the protocol.
        session.tracking().sendInvalidations();
        if (pending.tries(request)) request.onTried();
        dispatch(request);
        if (!session.multi().isOpen()) session.tracking().onStarted(request.name());
    }

    private void dispatch(RespRequest request) {
        session.begin(request.name());
        server.turnLimit().onRequest();
        if (!request.isRestarted()) server.counters().commands++;
        // An invalid request gets its own error in every state of the connection.
        var command = request.command();
        if (command != null && !session.auth().admit(command, request.arguments())) {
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
                && !request.isRestarted() && request.denial() == null)
            monitors.show(session.database(), ClientLine.remote(session), request.arguments());
        if (request.joinsTransaction()) {
            answer(request, (_, _, reply) -> multi.queue(request, reply));
            return;
        }
        if (request.mayBlock()) {
            start(request, (Action.Task) session.connection().blocking()::start);
            return;
        }
        switch (request.action()) {
            case Action.Immediate(var answer) -> {
                if (answer instanceof Action.Publisher publisher && !pending.isIdle())
                    startChecked(request, it -> it.submit(new MessageStep(it, publisher)));
                else if (isPermitted(request)) answer(request, answer);
            }
            case Action.Exclusive(var task, var _) -> {
                if (isPermitted(request)) start(request, task);
            }
            case Action.Reads(var planner) -> start(request, planner);
            case Action.Writes(var planner, var _) -> start(request, planner);
            case Action.RunsScript(var starter) -> startScript(request, starter);
        }
    }

    private void startScript(RespRequest request, Action.ScriptStarter starter) {
        start(request, (Action.Task) it -> {
            var denial = it.denial();
            if (denial != null) throw new CommandError(denial.error());
            starter.start(it);
        });
    }

    /// Refuses the request if the client may not start it.
    private boolean isPermitted(RespRequest request) {
        var denial = request.denialBeforeStart();
        if (denial != null) refuse(request, denial.error());
        return denial == null;
    }

    private void refuse(RespRequest request, String error) {
        answer(request, request.isExec()
                ? QueuedTransaction.aborted(error)
                : (_, _, reply) -> reply.error(error));
    }

    /// Sends a Redis Cluster client to another node if that node must serve the request.
    ///
    /// @return whether the request is answered by that
    private boolean redirect(RespRequest request, QueuedTransaction multi) {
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
    private void answer(RespRequest request, Action.Answer answer) {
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
        server.answered().add(request, out.errorCount() - errors, nowNanos);
        order.endReply(session.replies().isMute());
        if (pending.isIdle())
            memory.release(request);
        else
            pending.onAnsweredEarly(request, out.takeAfter(start));
    }

    private void start(RespRequest request, Action.Task task) {
        request.onStarting();
        if (request.isExec()) memory.onExecStarting(request, session.multi().heldBytes());
        pending.onStarted(request);
        if (session.tracking().isTrackingReads())
            request.tracking()
                    .trackReadsOf(request.isExec() ? session.multi().queued() : List.of(request));
        try {
            task.start(request);
        } catch (CommandError refused) {
            request.refuse(refused);
        } catch (RuntimeException bug) {
            // The connection closes, and no answer will release this.
            memory.releaseReservation(request);
            throw bug;
        }
    }

    private void startChecked(RespRequest request, Action.Task task) {
        start(request, (Action.Task) it -> {
            var denial = session.access().isAdmin() ? null : it.denialBeforeStart();
            if (denial != null) throw new CommandError(denial.error());
            task.start(it);
        });
    }

    private void start(RespRequest request, CommandPlan.Planner planner) {
        startChecked(request, it -> {
            if (LargePlans.takes(it))
                LargePlans.start(it, planner);
            else
                it.perform(planner.planInDatabase(session, it.arguments()));
        });
    }
}
