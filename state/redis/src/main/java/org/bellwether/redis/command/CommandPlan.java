package org.bellwether.redis.command;

import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.Step;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.ReplyFormat;

/// A command translated for the store, and the format of its reply. The step runs by itself, as a part of the
/// transaction between `MULTI` and `EXEC`, or inside a script.
public record CommandPlan(Step step, ReplyFormat format) {
    @FunctionalInterface
    public interface Planner {
        /// @throws CommandError if the arguments are invalid
        CommandPlan plan(PlanContext context, Arguments arguments);

        /// Returns the plan for the database that the client has selected.
        ///
        /// @throws CommandError if the arguments are invalid
        default CommandPlan planInDatabase(PlanContext context, Arguments arguments) {
            var plan = plan(context, arguments);
            int database = context.database();
            if (database == 0) return plan;
            return new CommandPlan(switch (plan.step) {
                case Command.Plain command -> new Command.InDatabase(database, command);
                case Read.Plain read -> inDatabase(database, read);
            }, plan.format);
        }
    }

    /// Database 0 gets no wrapper, which saves an object for each request.
    public static Read.Plain inDatabase(int database, Read.Plain read) {
        return database == 0 ? read : new Read.InDatabase(database, read);
    }
}
