package org.bellwether.resp.permissions;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Refusal;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.CommandKind;
import org.bellwether.frontend.security.CommandRule;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.TypeCategory;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandSpec;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.statistics.AclLog;
import org.jspecify.annotations.Nullable;

/// The permissions that a user needs before a command starts.
///
/// @param kind by which `ACL SETUSER` allows the command; null if every user may run it
/// @param words by which a rule can name the command
public record CommandPermissions(CommandSpec spec, AccessRequirement requirement,
        @Nullable CommandKind kind,
        Set<String> words) {
    /// The commands of administrators that change nothing, beside the node's own figures.
    private static final Set<String> OBSERVING = Set.of("config|get", "slowlog", "latency",
            "monitor", "client|no-evict");
    private static final Set<String> OF_CLIENT_LIST = Set.of(CommandRule.ALL, "client",
            "client|list",
            "@admin", "@dangerous");

    public CommandPermissions(CommandSpec spec, AccessRequirement requirement) {
        this(spec, requirement, kindOf(spec, requirement), wordsOf(spec));
    }

    private static Set<String> wordsOf(CommandSpec spec) {
        return Stream.concat(Stream.of(CommandRule.ALL, spec.name(), containerOf(spec)),
                spec.categories().stream().map(category -> category.word))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static String containerOf(CommandSpec spec) {
        return spec.name().split("\\|", -1)[0];
    }

    private static @Nullable CommandKind kindOf(CommandSpec spec, AccessRequirement requirement) {
        if (requirement == AccessRequirement.ADMIN) return CommandKind.ADMIN;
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
            case "unsubscribe", "punsubscribe", "sunsubscribe" -> null;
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
    public @Nullable Denial denialBeforeStart(Access access, PlanContext context,
            Arguments arguments) {
        boolean isAllowed = allowsCommand(access) || requirement.subscribesToSentinel(arguments);
        if (!isAllowed && AppConfigPermissions.allowsRequirepass(spec, access, context, arguments))
            return null;
        if (!isAllowed && AppConfigPermissions.covers(spec, access, arguments))
            return AppConfigPermissions.denial(spec, context.settings());
        if (!isAllowed && requirement == AccessRequirement.ADMIN)
            return AppConfigPermissions.denialOfAdministration(spec, access, context.settings());
        if (!isAllowed || requirement == AccessRequirement.ANY_WRITE && !access.mayWriteAnyKey())
            return Denial.ofCommand(spec.name());
        if (!DatabasePermissions.allows(access.databases(), spec, context.database(), arguments))
            return Denial.DATABASE;
        return requirement.refusedChannel(access, arguments) == null ? null : Denial.CHANNELS;
    }

    /// Whether the user may run the command with some arguments.
    ///
    /// @param access [of a Redis client][Access#ofRedis]
    public boolean allowsCommand(Access access) {
        if (access.commandRules().isEmpty())
            return kind == CommandKind.ADMIN
                    ? access.isAdmin()
                    : kind == null || access.allows(kind);
        if (!isAllowedBy(access.commandRules())) return false;
        // These commands show or change what belongs to other users.
        return kind != CommandKind.ADMIN
                || access.databases().isAll() && access.hasPattern(Permission.READ, Bytes.EMPTY)
                        && (!Collections.disjoint(words, OBSERVING)
                                || access.hasPattern(Permission.WRITE, Bytes.EMPTY));
    }

    /// The last rule that names the command decides. `-@all` leaves the commands without a kind, which
    /// libraries send to set up a connection.
    public boolean isAllowedBy(List<CommandRule> rules) {
        var rule = CommandRule.last(rules, words);
        if (spec.is(CommandFlag.NO_AUTH)) return true;
        if (rule != null && rule.allows()) return kind != CommandKind.ADMIN || isAskedFor(rules);
        return kind == null && (rule == null || rule.word().equals(CommandRule.ALL));
    }

    /// A command of administrators needs more than a category such as `@scripting` or `@connection`.
    private boolean isAskedFor(List<CommandRule> rules) {
        var rule = CommandRule.last(rules, Set.copyOf(List.of(CommandRule.ALL, "@admin",
                "@dangerous", spec.name(), containerOf(spec))));
        return rule != null && rule.allows();
    }

    /// Whether `CLIENT LIST` shows the connections of other users.
    public static boolean seesAllClients(Access access) {
        return access.isAdmin()
                || access.hasRuleFor(OF_CLIENT_LIST) && access.databases().isAll()
                        && access.hasPattern(Permission.READ, Bytes.EMPTY);
    }

    /// The command, key or channel for which a request was refused.
    public record RefusedName(Denial.Kind kind, String name) {
        public AclLog.Refused inLog(String context, String user) {
            return new AclLog.Refused(kind.name().toLowerCase(Locale.ROOT), context, name, user);
        }
    }

    public RefusedName refusalOf(Denial denial, Access access, Arguments arguments) {
        var name = switch (denial.kind()) {
            case COMMAND -> null;
            case DATABASE -> Bytes.utf8(spec.name());
            case CHANNEL -> requirement.refusedChannel(access, arguments);
            case KEY -> {
                var key = refusedKey(access, arguments);
                // Without such a key, the command shows the value of a key that the user may only write.
                yield key != null ? key : spec.keysIn(arguments).stream().findFirst().orElse(null);
            }
        };
        return name == null
                ? new RefusedName(Denial.Kind.COMMAND, spec.name())
                : new RefusedName(denial.kind(), Arguments.text(name));
    }

    /// Returns the first key for which the user lacks permission to change it, or to read it if the
    /// command changes nothing.
    public @Nullable Bytes refusedKey(Access access, Arguments arguments) {
        for (var keys : spec.keys()) {
            var permission = keys.isReadOnly() || spec.is(CommandFlag.READONLY)
                    ? Permission.READ
                    : Permission.WRITE;
            for (var key : spec.keysIn(arguments, keys::equals))
                if (!allows(access, permission, key)) return key;
        }
        return null;
    }

    /// As in Redis, the keys that a script declares need only patterns. Its commands are checked when
    /// it calls them.
    private boolean allows(Access access, Permission permission, Bytes key) {
        if (kind == CommandKind.SCRIPTING)
            return access.hasPattern(permission, key) && access.hasPattern(Permission.READ, key);
        return kind == null ? access.allows(permission, key) : access.hasPattern(permission, key);
    }

    /// Describes a request to the store that is refused.
    public Denial describe(Refusal.Forbidden refusal) {
        return spec.keys().isEmpty() ? new Denial(Denial.Kind.KEY, refusal.what()) : Denial.KEYS;
    }
}
