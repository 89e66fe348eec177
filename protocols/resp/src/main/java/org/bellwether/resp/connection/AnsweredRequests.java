package org.bellwether.resp.connection;

import java.util.List;
import java.util.Objects;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.frontend.connections.ClientPort;
import org.bellwether.frontend.connections.RequestStatistics.Ending;
import org.bellwether.frontend.connections.RequestStatistics.Operation;
import org.bellwether.frontend.security.User;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.permissions.Denial;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.ClientLine;
import org.bellwether.resp.session.RespNode;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.statistics.AclLog.Refused;
import org.bellwether.resp.statistics.ClientStatistics;
import org.bellwether.resp.statistics.CommandTime;

/// Enters each answered request into the figures and the logs of its node.
final class AnsweredRequests {

    /// Each key takes a read of its own, all in one turn of the loop.
    private static final int MISSES_MAX = 1_024;

    private final RespNode node;
    private final ClientPort<?> port;
    private final ClientStatistics statistics;

    AnsweredRequests(RespNode node, ClientPort<?> port) {
        this.node = node;
        this.port = port;
        this.statistics = node.statistics();
    }

    /// Enters a request that the dispatcher has answered, refused or queued at once.
    ///
    /// @param errors the number of errors in the reply
    void addImmediate(ReceivedRequest request, long errors, long nowNanos) {
        var ending = errors == 0 ? Ending.OK : Ending.REFUSED;
        count(request, errors);
        boolean isQueued = errors == 0 && request.joinsTransaction();
        if (!isQueued) addToCommand(request, errors > 0, nowNanos);
        if (errors > 0)
            logIfDenied(request, request.session().multi().isOpen() ? "multi" : "toplevel");
        port.requests().record(Operation.OTHER, ending, nowNanos - request.arrivedNanos());
    }

    /// @param errors the number of errors in the reply
    void add(StartedRequest started, long errors, long nowNanos) {
        var request = started.parsed();
        var ending = errors == 0 ? Ending.OK : endingWithErrors(started);
        count(request, errors);
        addToCommand(request, ending != Ending.OK, nowNanos);
        if (ending != Ending.OK)
            logIfDenied(request, "toplevel");
        else if (request.session().server().keyspaceEvents().reportsMisses())
            reportMisses(request, started.database());
        if (errors > 0) addIfRefusedWrite(started);
        port.requests().record(operationOf(request), ending, nowNanos - request.arrivedNanos());
    }

    private void count(ReceivedRequest request, long errors) {
        statistics.counters().errors += errors;
        var connection = request.session().connection();
        connection.totals().commands++;
        port.users().addRequests(connection.user(), 1);
    }

    private static Operation operationOf(ReceivedRequest request) {
        // This runs for every reply, and a switch over the types is slower.
        if (request.action() instanceof Action.Reads) return Operation.READ;
        if (request.action() instanceof Action.Writes) return Operation.WRITE;
        return request.hasEffectsInReply() ? Operation.TRANSACTION : Operation.OTHER;
    }

    private static Ending endingWithErrors(StartedRequest request) {
        return switch (request.outcome()) {
            case Outcome.NotLeader _, Outcome.Overloaded _ -> Ending.UNAVAILABLE;
            case Outcome.Unknown _ -> Ending.UNKNOWN;
            // The errors are those of single commands of the transaction.
            case Outcome.Applied _ when request.parsed().isExec() -> Ending.OK;
            case null, default -> Ending.REFUSED;
        };
    }

    private void addIfRefusedWrite(StartedRequest request) {
        if ((request.writes() || request.parsed().hasEffectsInReply())
                && request.outcome() instanceof Outcome.Refused(Refusal.OverLimit excess))
            port.refusedWrites().add(excess.toString());
        if (request.outcome() instanceof Outcome.Refused(Refusal.StorageFull _))
            port.refusedWrites().addWithoutSpace();
    }

    private void addToCommand(ReceivedRequest request, boolean hasFailed, long nowNanos) {
        var saves = hasFailed ? node.saves() : null;
        if (saves != null && request.session().auth().isAuthenticated())
            saves.onErrorReply(request.arguments());
        var command = request.command();
        if (command == null) {
            var named = request.session().server().commands().find(request.arguments());
            if (named != null) statistics.commands().onRejected(named.name());
            return;
        }
        add(request.session(), command, request.arguments(),
                CommandTime.ofNanos(request.executionNanos(), nowNanos - request.startedNanos()),
                hasFailed);
    }

    /// Enters a command that has run for so long.
    void add(Session session, ServedCommand command, Arguments arguments, CommandTime time,
            boolean hasFailed) {
        long micros = time.executionMicros();
        statistics.commands().onAnswered(command.name(), time, hasFailed);

        statistics.spikes().onAnswered(micros);
        if (statistics.slowLog().takes(micros)) {
            statistics.slowLog().add(micros, arguments, ClientLine.remote(session),
                    session.client().name(), session.connection().user());
        }
    }

    private void logIfDenied(ReceivedRequest request, String context) {
        var session = request.session();
        var command = request.command();
        if (command == null) return;
        var refused = switch (statistics.commands().lastCode()) {
            case "WRONGPASS" -> new Refused("auth", context, "AUTH", userIn(request.arguments()));
            case "NOPERM" -> {
                var denial = Objects.requireNonNullElse(request.denial(),
                        Denial.ofCommand(command.name()));
                yield command.permissions().refusalOf(denial, session.access(), request.arguments())
                        .inLog(context, session.auth().user());
            }
            default -> null;
        };
        if (refused != null) statistics.aclLog().add(refused, ClientLine.of(session).strip());
    }

    /// Returns the user in `AUTH` or `HELLO`.
    private static String userIn(Arguments arguments) {
        for (int i = 0; i + 2 < arguments.count(); i++)
            if (arguments.is(i, "auth")) return arguments.text(i + 1);
        return User.DEFAULT;
    }

    private void reportMisses(ReceivedRequest request, int database) {
        var session = request.session();
        request.readKeys().limit(MISSES_MAX).forEach(key -> node.store().read(
                CommandPlan.inDatabase(database, new Read.Count(List.of(key))), Consistency.LOCAL,
                RespRequest.TIMEOUT, outcome -> {
                    if (outcome instanceof Outcome.Applied(Result.Amount(long found), var _)
                            && found == 0)
                        session.server().keyspaceEvents().missed(database, key, node.messages());
                }));
    }
}
