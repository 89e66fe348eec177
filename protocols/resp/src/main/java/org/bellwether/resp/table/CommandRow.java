package org.bellwether.resp.table;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandSpec;
import org.bellwether.redis.command.SpecBuilder;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.permissions.CommandPermissions;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.ServedCommand.Trait;
import org.jspecify.annotations.Nullable;

/// Builds a command that needs the connection, the node or the cluster. [#since] completes it. The
/// module `redis` defines the commands on keys.
public final class CommandRow extends SpecBuilder<CommandRow> {
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final List<ServedCommand> subcommands = new ArrayList<>();
    private @Nullable Action action;
    private Action.@Nullable ScriptAnswer inScript;
    private @Nullable AccessRequirement requirement;

    private CommandRow(String group, String name, int arity, CommandFlag... flags) {
        super(group, name, arity, flags);
    }

    /// Commands with a common group and common categories.
    public record Group(String name, AclCategory... categories) {
        /// @param arity see [CommandSpec#arity]
        public CommandRow command(String command, int arity, CommandFlag... flags) {
            return new CommandRow(name, command, arity, flags).in(categories);
        }
    }

    @Override
    protected CommandRow self() {
        return this;
    }

    /// Sets what a user must be allowed.
    public CommandRow needs(AccessRequirement requirement) {
        this.requirement = requirement;
        return this;
    }

    public CommandRow with(Trait... more) {
        traits.addAll(List.of(more));
        return this;
    }

    public CommandRow immediate(Action.Answer answer) {
        action = new Action.Immediate(answer);
        return this;
    }

    /// Like [#immediate], for a command that scripts can call too.
    public CommandRow simple(Action.SimpleAnswer answer) {
        return immediate(answer);
    }

    /// Lets scripts call a command whose action needs a connection.
    public CommandRow inScript(Action.ScriptAnswer answer) {
        inScript = answer;
        return this;
    }

    public CommandRow runsScript(Action.ScriptStarter starter) {
        requirement = AccessRequirement.KEYS;
        action = new Action.RunsScript(starter);
        return this;
    }

    public CommandRow exclusive(Action.Task task) {
        action = new Action.Exclusive(task, null);
        return this;
    }

    /// @param inTransaction replies instead inside a transaction
    public CommandRow exclusive(Action.Task task, Action.Answer inTransaction) {
        action = new Action.Exclusive(task, inTransaction);
        return this;
    }

    public CommandRow subcommands(List<ServedCommand> more) {
        subcommands.addAll(more);
        return cost("Depends on subcommand.");
    }

    /// Completes the row.
    ///
    /// @param version the first version of Redis or Valkey with this command
    /// @throws IllegalStateException if the row does not say what a user must be allowed
    public ServedCommand since(String version, String summary) {
        var spec = spec(version, summary, !subcommands.isEmpty());
        if (requirement == null && action != null)
            throw new IllegalStateException("the command " + spec.name() + " states no permission");
        return new ServedCommand(spec, HelpCommand.after(subcommands, spec), action,
                new CommandPermissions(spec,
                        requirement == null ? AccessRequirement.LOGIN : requirement),
                traits, inScript);
    }
}
