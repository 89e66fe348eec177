package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;

/// The permissions of a user as Redis describes them: key and channel patterns, and apart from them
/// the allowed commands. A permission needs both. Each half is kept while the other is missing,
/// because `ACL SETUSER` can give them in separate calls.
///
/// @param patterns     rules with a prefix
/// @param commands     the kinds of which all commands are allowed. They decide for HTTP
/// @param globs        the other patterns
/// @param commandRules in their order; empty if the kinds say all. Otherwise they decide for Redis clients
/// @param databases    in which the patterns of keys count
public record AclRules(List<Rule> patterns, Set<CommandKind> commands, List<GlobRule> globs,
        List<CommandRule> commandRules, DatabaseSet databases) {
    /// The rules of a new user.
    public static final AclRules NONE = new AclRules(List.of(), Set.of());
    /// The patterns `~*` and `&*`.
    static final List<Rule> ALL_PATTERNS = List.of(new Rule(Permission.READ, Bytes.EMPTY),
            new Rule(Permission.WRITE, Bytes.EMPTY), new Rule(Permission.CHANNEL, Bytes.EMPTY));
    /// An administrator can read and replace all data, so the user must be allowed that anyway.
    private static final Set<CommandKind> OF_ADMIN = Set.copyOf(EnumSet.complementOf(EnumSet.of(
            CommandKind.PUBSUB, CommandKind.SCRIPTING, CommandKind.INFO, CommandKind.METRICS)));

    public AclRules {
        patterns = List.copyOf(patterns);
        globs = List.copyOf(globs);
        commandRules = List.copyOf(commandRules);
        var copy = EnumSet.noneOf(CommandKind.class);
        copy.addAll(commands);
        commands = Collections.unmodifiableSet(copy);
        if (!patterns.stream().allMatch(rule -> rule.permission().hasPrefix()))
            throw new IllegalArgumentException("a pattern needs a permission with a prefix");
    }

    public AclRules(List<Rule> patterns, Set<CommandKind> commands) {
        this(patterns, commands, List.of(), List.of(), DatabaseSet.ALL);
    }

    public AclRules withDatabases(DatabaseSet limited) {
        return new AclRules(patterns, commands, globs, commandRules, limited);
    }

    /// Returns these rules as they count in a database that the user may not use.
    AclRules withoutKeys() {
        return new AclRules(
                patterns.stream().filter(each -> each.permission() == Permission.CHANNEL).toList(),
                commands,
                globs.stream().filter(each -> each.permission() == Permission.CHANNEL).toList(),
                commandRules, databases);
    }

    /// Whether these need the detailed form of their encoding.
    public boolean isDetailed() {
        return !globs.isEmpty() || !commandRules.isEmpty() || !databases.isAll();
    }

    /// Whether a pattern of either form gives the permission for this name, whatever commands are
    /// allowed.
    boolean matches(Permission permission, Bytes name) {
        if (covers(permission, name)) return true;
        for (var glob : globs)
            if (glob.matches(permission, name)) return true;
        return false;
    }

    /// Whether the user has this channel in common with users of other databases. That takes an
    /// explicit grant: a pattern of channels other than `&*` that is not also one of the user's
    /// patterns of keys, as it is after `--prefix`.
    ///
    /// @param name of a channel, or a pattern
    boolean sharesChannel(Bytes name) {
        if (databases.equals(DatabaseSet.NONE)) return true;
        for (var rule : patterns)
            if (rule.covers(Permission.CHANNEL, name) && isExplicit(rule.prefix())) return true;
        for (var glob : globs) {
            if (glob.permission() == Permission.CHANNEL
                    && (glob.matches(Permission.CHANNEL, name) || glob.text().equals(name))
                    && !isOfKeys(glob))
                return true;
        }
        return false;
    }

    private boolean isExplicit(Bytes prefix) {
        for (var rule : patterns)
            if (rule.permission().isAboutKeys() && rule.prefix().equals(prefix)) return false;
        return !prefix.isEmpty();
    }

    private boolean isOfKeys(GlobRule ofChannels) {
        return globs.stream().anyMatch(
                glob -> glob.permission().isAboutKeys() && glob.text().equals(ofChannels.text()));
    }

    /// Grants channels [explicitly][#sharesChannel]. If their prefix is empty or also one of keys,
    /// the pattern gets a second star, which matches the same names.
    AclRules withSharedChannels(Bytes prefix) {
        var rule = new Rule(Permission.CHANNEL, prefix);
        if (databases.isAll() || isExplicit(prefix)) {
            return new AclRules(
                    Stream.concat(patterns.stream(), Stream.of(rule)).distinct().toList(),
                    commands, globs, commandRules, databases);
        }
        var text = new String(prefix.array(), ISO_8859_1).replaceAll("[*?\\[\\\\]", "\\\\$0")
                + "**";
        var glob = new GlobRule(Permission.CHANNEL, Bytes.wrap(text.getBytes(ISO_8859_1)));
        return new AclRules(patterns, commands,
                Stream.concat(globs.stream(), Stream.of(glob)).distinct().toList(), commandRules,
                databases);
    }

    /// Describes permissions that were not given by `ACL SETUSER`.
    public static AclRules of(List<Rule> rules) {
        var commands = EnumSet.allOf(CommandKind.class);
        if (rules.stream().noneMatch(rule -> rule.permission() == Permission.METRICS))
            commands.remove(CommandKind.METRICS);
        if (rules.contains(Rule.ADMIN)) return new AclRules(ALL_PATTERNS, commands);
        commands.remove(CommandKind.ADMIN);
        return new AclRules(rules.stream().filter(rule -> rule.permission().hasPrefix()).toList(),
                commands);
    }

    /// Whether these rules make an administrator.
    public boolean isAdmin() {
        return databases.isAll() && commands.containsAll(OF_ADMIN)
                && covers(Permission.READ, Bytes.EMPTY)
                && covers(Permission.WRITE, Bytes.EMPTY);
    }

    /// Whether a pattern gives the permission for every name that starts with `name`, whatever
    /// commands are allowed.
    public boolean covers(Permission permission, Bytes name) {
        for (var pattern : patterns)
            if (pattern.covers(permission, name)) return true;
        return false;
    }

    /// Returns the permissions that follow from patterns and commands together.
    List<Rule> permissions() {
        var permissions = new ArrayList<Rule>();
        if (isAdmin()) {
            permissions.add(Rule.ADMIN);
        } else {
            patterns.stream().filter(pattern -> commands.contains(kind(pattern.permission())))
                    .forEach(permissions::add);
        }
        if (commands.contains(CommandKind.METRICS))
            permissions.add(new Rule(Permission.METRICS, Bytes.EMPTY));
        return permissions;
    }

    static CommandKind kind(Permission permission) {
        return switch (permission) {
            case READ -> CommandKind.READ;
            case WRITE -> CommandKind.WRITE;
            case CHANNEL -> CommandKind.PUBSUB;
            case METRICS -> CommandKind.METRICS;
            case ADMIN -> CommandKind.ADMIN;
        };
    }
}
