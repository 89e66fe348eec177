package org.bellwether.resp.session;

import java.util.Set;
import org.bellwether.frontend.security.Access;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandNames;
import org.bellwether.redis.command.CommandSpec;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.resp.permissions.CommandPermissions;
import org.bellwether.resp.permissions.Denial;
import org.jspecify.annotations.Nullable;

/// A command as a connection runs it.
///
/// @param action null for a container that does nothing by itself
/// @param inScript null if a script runs the action, or cannot call the command
public record ServedCommand(CommandSpec spec, CommandNames<ServedCommand> subcommands,
        @Nullable Action action, CommandPermissions permissions,
        Set<Trait> traits,
        Action.@Nullable ScriptAnswer inScript) implements CommandTable.Entry<ServedCommand> {
    public ServedCommand(CommandSpec spec, CommandNames<ServedCommand> subcommands,
            @Nullable Action action, CommandPermissions permissions, Set<Trait> traits) {
        this(spec, subcommands, action, permissions, traits, null);
    }

    /// How a command behaves in the states of a connection.
    public enum Trait {
        /// A RESP2 client may send it while it has subscriptions.
        WHILE_SUBSCRIBED,
        /// It runs at once even between `MULTI` and `EXEC`.
        NEVER_QUEUED,
        /// A transaction cannot contain it.
        NOT_IN_TRANSACTION,
        /// It lists keys. A transaction with it runs as a script.
        SCANS,
        /// It may start while earlier requests run, as reads and writes do. An [Action.Immediate]
        /// must change nothing on which their replies depend, and an [Action.Exclusive] must pass
        /// one write to the store at once.
        PIPELINED
    }

    public String name() {
        return spec.name();
    }

    public boolean is(CommandFlag flag) {
        return spec.is(flag);
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /// Returns how the command runs with these arguments.
    ///
    /// @throws IllegalArgumentException if the command only has subcommands
    public Action actionFor(Arguments arguments) {
        if (action == null) throw new IllegalArgumentException(name() + " has no action");
        return action instanceof Action.Writes(var _, var readForm) && readForm != null
                && readForm.condition().test(arguments)
                        ? new Action.Reads(readForm.planner())
                        : action;
    }

    /// Returns why a user may not run the command; null if it may, and if the arguments are invalid.
    public @Nullable Denial denial(Access access, PlanContext context, Arguments arguments) {
        var denial = permissions.denialBeforeStart(access, context, arguments);
        if (denial != null || access.isAdmin()) return denial;
        var planner = Action.plannerOf(actionFor(arguments));
        if (planner == null)
            return permissions.refusedKey(access, arguments) == null ? null : Denial.KEYS;
        try {
            var refusal = access.check(planner.planInDatabase(context, arguments).step());
            return refusal == null ? null : permissions.describe(refusal);
        } catch (CommandError invalid) {
            return null;
        }
    }
}
