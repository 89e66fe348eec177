package org.bellwether.resp.session;

import org.bellwether.api.Command;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// How a command runs.
public sealed interface Action {
    /// Replies at once, from the state of this connection or node.
    record Immediate(Answer answer) implements Action {}

    /// Takes time, and runs alone, unless it has the trait [ServedCommand.Trait#PIPELINED].
    ///
    /// @param inTransaction replies at once instead, inside a transaction; null if a transaction cannot contain it
    record Exclusive(Task task, @Nullable Answer inTransaction) implements Action {}

    record Reads(CommandPlan.Planner planner) implements Action {}

    /// @param readForm null unless the command is a read with certain arguments
    record Writes(CommandPlan.Planner planner,
            CommandDefinition.@Nullable ReadForm readForm) implements Action {}

    /// Runs a script, as a read if it cannot write.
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

        /// Whether the request brings a new script that only this node may get to see. An `EVALSHA`
        /// behind it must wait for its reply, and then take the text to the leader.
        boolean loadsLocally(Session session, Arguments arguments);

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

    /// An answer that publishes a message.
    interface Publisher extends SimpleAnswer {
        /// Returns a write that publishes the message instead, and sets the format of its reply.
        Command throughLog(RespRequest request);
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
