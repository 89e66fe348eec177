package org.bellwether.resp.connection;

import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// How a command runs, and which other requests of its connection may run at the same time.
///
/// A connection sees its own changes in the order of its requests. So reads start when all earlier writes are answered,
/// writes start when all earlier reads are, and all other commands wait until no request is running. Consecutive writes
/// run together and share a log entry; consecutive reads share one heartbeat round of the leader.
public sealed interface Action {
    /// Replies at once, from the state of this connection or node.
    record Immediate(Answer answer) implements Action {}

    /// Takes time, and runs alone, unless it has the trait [ServedCommand.Trait#RUNS_AS_WRITE].
    ///
    /// @param inTransaction replies at once instead, inside a transaction; null if a transaction cannot contain it
    record Exclusive(Task task, @Nullable Answer inTransaction) implements Action {}

    record Reads(CommandPlan.Planner planner) implements Action {}

    /// @param readForm null unless the command is a read with certain arguments
    record Writes(CommandPlan.Planner planner,
            CommandDefinition.@Nullable ReadForm readForm) implements Action {}

    /// Runs a script: together with reads if the script cannot write, otherwise together with writes.
    record RunsScript(ScriptStarter starter) implements Action {}

    /// Returns null unless the action is one request to the store.
    static CommandPlan.@Nullable Planner plannerOf(Action action) {
        if (action instanceof Reads(var planner)) return planner;
        return action instanceof Writes(var planner, var _) ? planner : null;
    }

    /// Starts the script that a request names.
    interface ScriptStarter extends Task {
        /// Whether the request is a read, as far as this node knows the script at this moment.
        boolean onlyReads(Session session, Arguments arguments);

        /// Whether a read may be sent again as a write: a function can be replaced by one that
        /// writes, and only the leader runs a script that is slow or lists keys.
        boolean mayBecomeWrite(Session session);
    }

    /// Writes the reply that a command has inside a script, where its own action cannot run.
    @FunctionalInterface
    interface ScriptAnswer {
        /// @throws CommandError as the reply, if nothing is written yet
        void write(ScriptContext script, Arguments arguments, ReplyWriter out);
    }

    /// An answer that needs no connection, so scripts can call its command.
    @FunctionalInterface
    interface SimpleAnswer extends Answer {
        /// @throws CommandError as the reply, if nothing is written yet
        void writeIn(CommandContext context, Arguments arguments, ReplyWriter out);

        @Override
        default void write(Session session, Arguments arguments, ReplyWriter out) {
            writeIn(session, arguments, out);
        }
    }

    /// Writes exactly one reply.
    @FunctionalInterface
    interface Answer {
        /// @throws CommandError as the reply, if nothing is written yet
        void write(Session session, Arguments arguments, ReplyWriter out);
    }

    /// Answers a request once, now or later.
    @FunctionalInterface
    interface Task {
        /// @throws CommandError as the reply, if the request is not answered yet
        void start(RespRequest request);
    }
}
