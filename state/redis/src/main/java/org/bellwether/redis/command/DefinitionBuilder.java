package org.bellwether.redis.command;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.bellwether.api.KeyUse;
import org.bellwether.api.RedisSignature;
import org.bellwether.api.WaitForm;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// Builds a [CommandDefinition]. [#since] completes it. A command runs in one of two ways:
///
/// * [#plannedBy] translates it into a typed command or read, which HTTP and Java use too.
/// * [#handledBy] sends its name and arguments to the store, where a [Handler] performs it.
public final class DefinitionBuilder extends SpecBuilder<DefinitionBuilder> {
    private final CallTraits traits = new CallTraits();
    private List<CommandDefinition> subcommands = List.of();
    private CommandPlan.@Nullable Planner planner;
    private CommandDefinition.@Nullable ReadForm readForm;
    private @Nullable Handler handler;

    DefinitionBuilder(String group, String name, int arity, CommandFlag... flags) {
        super(group, name, arity, flags);
    }

    @Override
    protected DefinitionBuilder self() {
        return this;
    }

    DefinitionBuilder subcommands(List<CommandDefinition> all) {
        subcommands = all;
        return cost("Depends on subcommand.");
    }

    /// With a handler too, the planner decides whether the command becomes a call.
    public DefinitionBuilder plannedBy(CommandPlan.Planner typed) {
        planner = typed;
        return this;
    }

    /// With arguments that meet the condition, a command that can write is this read.
    public DefinitionBuilder readsIf(Predicate<Arguments> condition, CommandPlan.Planner read) {
        readForm = new CommandDefinition.ReadForm(condition, read);
        return this;
    }

    public DefinitionBuilder handledBy(Handler performer) {
        handler = performer;
        return this;
    }

    /// Corrects which keys the call reads and writes, where Redis's flags do not tell it exactly.
    public DefinitionBuilder keyUse(BiFunction<Arguments, KeyUse, KeyUse> correction) {
        traits.keyUse = correction;
        return this;
    }

    /// The call waits if it finds no element of this type.
    public DefinitionBuilder waits(WaitForm form, ValueType type) {
        traits.waitForm = form;
        traits.awaitedType = type;
        return this;
    }

    /// Gives a waiting call other arguments where it cannot wait: in a transaction or a script.
    public DefinitionBuilder withoutWait(UnaryOperator<Arguments> change) {
        traits.withoutWait = change;
        return this;
    }

    /// See [RedisSignature#takesPayload].
    public DefinitionBuilder takesPayload() {
        traits.takesPayload = true;
        return this;
    }

    /// For a call that needs space on the disk, although it lacks [CommandFlag#DENYOOM].
    public DefinitionBuilder addsData() {
        traits.addsData = true;
        return this;
    }

    /// Completes the definition.
    ///
    /// @param version the first version of Redis or Valkey with this command
    /// @throws IllegalStateException if it does not say how the command runs, or whether it writes
    public CommandDefinition since(String version, String summary) {
        var spec = spec(version, summary, !subcommands.isEmpty());
        var handled = handler == null ? null : new HandledCommand(spec, handler, traits);
        var first = planner == null ? handled : planner;
        if (subcommands.isEmpty() && (first == null
                || spec.is(CommandFlag.WRITE) == spec.is(CommandFlag.READONLY)))
            throw new IllegalStateException("the definition of " + spec.name() + " is incomplete");
        return new CommandDefinition(spec, new CommandNames<>(subcommands), first, readForm,
                handled);
    }
}
