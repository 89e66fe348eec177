package org.bellwether.redis.command;

import java.util.Objects;
import java.util.function.Predicate;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// A command on keys: what clients are told about it, and how the store performs it.
///
/// @param planner  null for a command that only has subcommands
/// @param readForm null unless a command that can write is a read with certain arguments
/// @param handled  null if the command is planned as a typed command or read
public record CommandDefinition(CommandSpec spec, CommandNames<CommandDefinition> subcommands,
        CommandPlan.@Nullable Planner planner, @Nullable ReadForm readForm,
        @Nullable HandledCommand handled) implements CommandTable.Entry<CommandDefinition> {

    /// Plans a command as a read if its arguments meet the condition.
    public record ReadForm(Predicate<Arguments> condition, CommandPlan.Planner planner) {}

    /// Returns the command as the state machine performs it.
    ///
    /// @throws NullPointerException if it has no handler
    public HandledCommand call() {
        return Objects.requireNonNull(handled, spec.name());
    }
}
