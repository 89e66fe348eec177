package org.bellwether.server.resp.connection;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Refusal;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.security.Access;
import org.bellwether.server.security.CommandKind;
import org.bellwether.server.security.Right;
import org.jspecify.annotations.Nullable;

/// One row of the [CommandTable].
///
/// @param name        lower case; `container|name` for a subcommand
/// @param arity       number of arguments, names included; if negative, the minimum
/// @param categories  including those that follow from the flags
/// @param tips        hints for clients and proxies: where to send the command, how to combine replies
/// @param since       the first version of Redis or Valkey with this command
/// @param cost        time complexity
/// @param deprecation null if the command is not deprecated
/// @param subcommands empty unless the command is a container
/// @param action      null for a container that does nothing by itself
/// @param permission  what a user must be allowed
/// @param kind        by which `ACL SETUSER` allows the command; null if every user may run it
public record CommandInfo(String name, int arity, Set<CommandFlag> flags,
        Set<AclCategory> categories,
        List<KeySpec> keys, List<String> tips, String group, String since, String cost,
        String summary, @Nullable Deprecation deprecation, CommandNames subcommands,
        @Nullable Action action, Permission permission, @Nullable CommandKind kind) {

    public record Deprecation(String since, String replacedBy) {}

    public boolean is(CommandFlag flag) {
        return flags.contains(flag);
    }

    public Stream<CommandInfo> withSubcommands() {
        return Stream.concat(Stream.of(this), subcommands.list().stream());
    }

    /// Returns how the command runs with these arguments.
    ///
    /// @throws IllegalArgumentException if the command only has subcommands
    public Action actionFor(Arguments arguments) {
        if (action == null) throw new IllegalArgumentException(name + " has no action");
        if (action instanceof Action.Writes(var _, var withoutOptions) && withoutOptions != null
                && arguments.count() == -arity)
            return withoutOptions;
        if (action instanceof Action.Writes(CallPlanner planner, var _)
                && planner.sortsWithoutStoring(arguments))
            return new Action.Reads(new CallPlanner(RedisCommand.SORT_RO));
        return action;
    }

    public boolean accepts(int argumentCount) {
        return arity >= 0 ? argumentCount == arity : argumentCount >= -arity;
    }

    /// The positions of the keys among arguments that the command [accepts][#accepts].
    public List<Integer> keyPositions(Arguments arguments) {
        return keys.stream().flatMapToInt(spec -> spec.positions(arguments)).boxed().toList();
    }

    /// The positions of the keys that follow from the number of arguments alone.
    ///
    /// @param argumentCount a number that the command [accepts][#accepts]
    public List<Integer> keyPositions(int argumentCount) {
        return keys.stream().flatMapToInt(spec -> spec.fixedPositions(argumentCount)).boxed()
                .toList();
    }

    /// Returns why a user may not start the command, null if it may. The keys are not checked.
    @Nullable
    public Denial denialBeforeStart(Access access, Arguments arguments) {
        boolean isAllowed = kind == CommandKind.ADMIN
                ? access.isAdmin()
                : kind == null || access.allows(kind) || permission.subscribesToSentinel(arguments);
        if (!isAllowed || permission == Permission.ANY_WRITE && !access.mayWriteAnyKey())
            return Denial.ofCommand(name);
        return permission.refusedChannel(access, arguments) == null ? null : Denial.CHANNELS;
    }

    /// Returns why a user may not run the command; null if it may, and if the arguments are invalid.
    @Nullable
    public Denial denial(Access access, CommandContext context, Arguments arguments) {
        var denial = denialBeforeStart(access, arguments);
        if (denial != null || access.isAdmin()) return denial;
        var planner = switch (actionFor(arguments)) {
            case Action.Reads(var reads) -> reads;
            case Action.Writes(var writes, var _) -> writes;
            case Action.Exclusive _, Action.Immediate _, Action.RunsScript _ -> null;
        };
        if (planner == null) return refusedKey(access, arguments) == null ? null : Denial.KEYS;
        try {
            var refusal = access.check(planner.plan(context, arguments).step());
            return refusal == null ? null : describe(refusal);
        } catch (CommandError invalid) {
            return null;
        }
    }

    /// Returns the first key for which the user lacks the right to change it, or to read it if the command changes nothing.
    @Nullable
    public Bytes refusedKey(Access access, Arguments arguments) {
        for (var spec : keys) {
            boolean reads = spec.flags().contains(KeyFlag.RO) || is(CommandFlag.READONLY);
            var right = reads ? Right.READ : Right.WRITE;
            for (int at : spec.positions(arguments).toArray())
                if (!allows(access, right, arguments.bytes(at))) return arguments.bytes(at);
        }
        return null;
    }

    /// As in Redis, the keys that a script declares need only patterns. Its commands are checked when it calls them.
    private boolean allows(Access access, Right right, Bytes key) {
        if (action instanceof Action.RunsScript)
            return access.hasPattern(right, key) && access.hasPattern(Right.READ, key);
        return kind == null ? access.allows(right, key) : access.hasPattern(right, key);
    }

    /// Describes a request to the store that is refused.
    Denial describe(Refusal.Forbidden refusal) {
        return keys.isEmpty() ? new Denial(Denial.Kind.KEY, refusal.what()) : Denial.KEYS;
    }
}
