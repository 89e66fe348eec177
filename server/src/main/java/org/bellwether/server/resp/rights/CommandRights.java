package org.bellwether.server.resp.rights;

import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Refusal;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandSpec;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.server.security.Access;
import org.bellwether.server.security.CommandKind;
import org.bellwether.server.security.Right;
import org.bellwether.server.security.TypeCategory;
import org.jspecify.annotations.Nullable;

/// The rights that a user needs before a command starts.
///
/// @param kind by which `ACL SETUSER` allows the command; null if every user may run it
public record CommandRights(CommandSpec spec, Permission permission, @Nullable CommandKind kind) {
    public CommandRights(CommandSpec spec, Permission permission) {
        this(spec, permission, kindOf(spec, permission));
    }

    private static @Nullable CommandKind kindOf(CommandSpec spec, Permission permission) {
        if (permission == Permission.ADMIN) return CommandKind.ADMIN;
        if (spec.categories().contains(AclCategory.SCRIPTING)) return CommandKind.SCRIPTING;
        return switch (spec.name()) {
            case "keys" -> CommandKind.KEYS;
            case "flushall" -> CommandKind.FLUSHALL;
            case "flushdb" -> CommandKind.FLUSHDB;
            case "info" -> CommandKind.INFO;
            case "sort" -> CommandKind.SORT;
            case "sort_ro" -> CommandKind.SORT_RO;
            case "restore" -> CommandKind.RESTORE;
            case "swapdb" -> CommandKind.SWAPDB;
            // Every user can subscribe to the events of Sentinel.
            case "unsubscribe", "punsubscribe" -> null;
            default -> {
                var type = spec.categories().stream().map(each -> TypeCategory.named(each.word))
                        .filter(Objects::nonNull).findFirst();
                if (spec.is(CommandFlag.WRITE))
                    yield type.map(TypeCategory::writing).orElse(CommandKind.WRITE);
                if (spec.is(CommandFlag.READONLY))
                    yield type.map(TypeCategory::reading).orElse(CommandKind.READ);
                yield spec.is(CommandFlag.PUBSUB) ? CommandKind.PUBSUB : null;
            }
        };
    }

    /// Returns why a user may not start the command, null if it may. The keys are not checked.
    public @Nullable Denial denialBeforeStart(Access access, Arguments arguments) {
        boolean isAllowed = kind == CommandKind.ADMIN
                ? access.isAdmin()
                : kind == null || access.allows(kind) || permission.subscribesToSentinel(arguments);
        if (!isAllowed || permission == Permission.ANY_WRITE && !access.mayWriteAnyKey())
            return Denial.ofCommand(spec.name());
        return permission.refusedChannel(access, arguments) == null ? null : Denial.CHANNELS;
    }

    /// Returns the first key for which the user lacks the right to change it, or to read it if the
    /// command changes nothing.
    public @Nullable Bytes refusedKey(Access access, Arguments arguments) {
        for (var keys : spec.keys()) {
            var right = keys.isReadOnly() || spec.is(CommandFlag.READONLY)
                    ? Right.READ
                    : Right.WRITE;
            for (var key : spec.keysIn(arguments, keys::equals))
                if (!allows(access, right, key)) return key;
        }
        return null;
    }

    /// As in Redis, the keys that a script declares need only patterns. Its commands are checked when
    /// it calls them.
    private boolean allows(Access access, Right right, Bytes key) {
        if (kind == CommandKind.SCRIPTING)
            return access.hasPattern(right, key) && access.hasPattern(Right.READ, key);
        return kind == null ? access.allows(right, key) : access.hasPattern(right, key);
    }

    /// Describes a request to the store that is refused.
    public Denial describe(Refusal.Forbidden refusal) {
        return spec.keys().isEmpty() ? new Denial(Denial.Kind.KEY, refusal.what()) : Denial.KEYS;
    }
}
