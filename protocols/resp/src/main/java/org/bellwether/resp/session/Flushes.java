package org.bellwether.resp.session;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.frontend.security.UserStore;
import org.bellwether.redis.key.DatabaseNumbers;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The commands of one request that delete or exchange whole databases, for the audit log.
///
/// @param entryBefore a log entry that the node had applied before they were sent
public record Flushes(UserStore user, List<Flush> commands, boolean isTransaction,
        long entryBefore) {
    /// @param command   its name
    /// @param databases says which ones it affects
    public record Flush(String command, String databases) {
        /// Returns null for any other command, or an invalid one.
        public static @Nullable Flush of(String command, Arguments arguments, int database) {
            return switch (command) {
                case "flushall" -> new Flush(command, "all databases");
                case "flushdb" -> new Flush(command, "database " + database);
                case "swapdb" -> swap(number(arguments, 1), number(arguments, 2));
                default -> null;
            };
        }

        private static @Nullable Flush swap(int one, int other) {
            return one < 0 || other < 0
                    ? null
                    : new Flush("swapdb", "databases " + one + " and " + other);
        }
    }

    /// Returns null if a request that is about to start has none, or the cluster has no audit log.
    public static @Nullable Flushes of(ParsedRequest request) {
        var session = request.session();
        if (session.server().security().settings() == null
                || !request.isExec() && !request.mayWrite())
            return null;
        var found = new ArrayList<Flush>(0);
        int database = session.database();
        for (var each : request.isExec() ? session.multi().queued() : List.of(request)) {
            if (each.command() == null) continue;
            if (each.name().equals("select") && number(each.arguments(), 1) >= 0)
                database = number(each.arguments(), 1);
            var flush = Flush.of(each.name(), each.arguments(), database);
            if (flush != null) found.add(flush);
        }
        return found.isEmpty()
                ? null
                : new Flushes(session.auth().store(), found, request.isExec(),
                        session.server().store().node().appliedIndex());
    }

    /// Returns -1 unless the argument is the number of a database.
    private static int number(Arguments arguments, int index) {
        try {
            return DatabaseNumbers.parse(arguments, index);
        } catch (CommandError repeatedWhenItRuns) {
            return -1;
        }
    }

    public void record(Outcome outcome) {
        // Such a transaction has run as a script, which may have stopped at a watched key.
        var known = isTransaction && outcome instanceof Outcome.Applied(Result.Output _, var _)
                ? new Outcome.Unknown("only the script's reply tells")
                : outcome;
        for (var each : commands)
            user.recordFlush(each.command, each.databases, entryBefore, known);
    }
}
