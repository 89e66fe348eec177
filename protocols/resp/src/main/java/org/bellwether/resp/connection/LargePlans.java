package org.bellwether.resp.connection;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.CommandError;

/// Plans and measures writes with very many arguments on another thread. For a million keys, that
/// would hold the event loop for a tenth of a second.
final class LargePlans {
    /// Its queue is bounded by the memory for clients, which holds the arguments.
    private static final Executor PLANNING = new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> Thread.ofPlatform().name("large-plans").daemon().unstarted(task));

    private LargePlans() {}

    /// A copy of the session's state.
    private record Context(int database, long clusterMillis, long randomSeed, boolean isResp3,
            boolean isOnClusterPort, boolean allowsFlush) implements PlanContext {}

    /// The request must run alone.
    static void start(StartedRequest request, CommandPlan.Planner planner) {
        var session = request.session();
        var context = new Context(session.database(), session.clusterMillis(),
                session.randomSeed(), session.isResp3(), session.isOnClusterPort(),
                session.allowsFlush());
        var arguments = request.arguments();
        var plan = new FutureTask<>(() -> {
            var planned = planner.planInDatabase(context, arguments);
            // The command remembers its size, which the event loop needs next.
            var _ = planned.step().bytes();
            return planned;
        });

        PLANNING.execute(() -> {
            plan.run();
            session.server().node().loop().execute(() -> finish(request, plan));
        });
    }

    private static void finish(StartedRequest request, Future<CommandPlan> plan) {
        var connection = request.session().connection();

        if (plan.state() == Future.State.FAILED) {
            if (plan.exceptionNow() instanceof CommandError refused) {
                request.refuse(refused);
                return;
            }
            connection.fail(plan.exceptionNow());
        }
        if (request.isWanted())
            request.perform(plan.resultNow());
        else
            request.refuse(new CommandError("ERR the connection has closed"));
    }
}
