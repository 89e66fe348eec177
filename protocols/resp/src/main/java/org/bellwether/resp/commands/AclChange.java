package org.bellwether.resp.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.AclRules;
import org.bellwether.frontend.security.AclText;
import org.bellwether.frontend.security.DatabaseSet;
import org.bellwether.frontend.security.GlobRule;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.Secrets;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.User;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.resp.session.ServedCommand;
import org.jspecify.annotations.Nullable;

/// Applies the rules of one `ACL SETUSER` to a user, in their order. A rule that the permissions
/// cannot express is refused with an [IllegalArgumentException], whose message is the error for the
/// client.
final class AclChange {
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern KEY_PERMISSIONS = Pattern.compile("%[RWrw]+");
    private static final Pattern DATABASES = Pattern.compile("(?i)db=[0-9]++(?:,[0-9]++)*+");
    private static final int QUOTED_CHARS_MAX = 128;

    private final SecuritySettings settings;
    private final User before;
    private final List<PasswordHash> passwords;
    private final Set<Rule> patterns;
    private final Set<GlobRule> globs;
    private final CommandRuleList commands;
    private DatabaseSet databases;
    private boolean enabled;
    /// The first pattern of channels behind `&*`. It has an effect only for a user with databases.
    private @Nullable String behindAllChannels;

    /// @throws IllegalArgumentException if no user can have this name
    AclChange(CommandTable<ServedCommand> table, SecuritySettings settings, String name) {
        this.settings = settings;
        var stored = settings.user(name);
        before = stored == null
                ? new User(name, false, List.of(), List.of()).withAcl(AclRules.NONE)
                : stored;
        enabled = before.enabled();
        databases = before.aclRules().databases();
        passwords = new ArrayList<>(before.passwords());
        patterns = new LinkedHashSet<>(before.aclRules().patterns());
        globs = new LinkedHashSet<>(before.aclRules().globs());
        commands = new CommandRuleList(table, before.aclRules());
    }

    /// Returns the [digest][PasswordHash#digest] of the password in a rule; null if the rule has none, or the ID of a stored one.
    static @Nullable String digest(String rule) {
        if (rule.isEmpty()) return null;
        var rest = rule.substring(1);
        return switch (rule.charAt(0)) {
            case '>', '<' -> PasswordHash.digest(rest.getBytes(ISO_8859_1));
            case '#', '!' ->
                DIGEST.matcher(rest).matches() && !rest.startsWith(AclText.ID_PREFIX) ? rest : null;
            default -> null;
        };
    }

    /// Returns the changed user.
    ///
    /// @param hashes by digest. A password without one is skipped, so that the rules can be checked before the slow hashing
    User apply(List<String> rules, Map<String, PasswordHash> hashes) {
        for (var rule : rules) {
            if (rule.isEmpty()) continue;
            switch (rule.charAt(0)) {
                case '>', '#' -> addPassword(rule, hashes);
                case '<', '!' -> removePassword(rule, hashes);
                case '~', '%' -> addKeys(rule);
                case '&' -> addChannels(rule);
                case '+', '-' -> changeCommands(rule);
                case '(' -> throw refusal(rule, "Selectors are not supported");
                default -> applyKeyword(rule);
            }
        }
        if (behindAllChannels != null && databases.isAll()) {
            throw refusal(behindAllChannels, "Adding a pattern after the * pattern (or the"
                    + " 'allchannels' flag) is not valid and does not have any effect. Try"
                    + " 'resetchannels' to start with an empty list of channels");
        }
        var acl = commands.rulesWith(List.copyOf(patterns), List.copyOf(globs), databases);
        var user = before.withEnabled(enabled).withPasswords(passwords);
        return acl.equals(before.aclRules()) ? user : user.withAcl(acl);
    }

    private static IllegalArgumentException refusal(String rule, String why) {
        return new IllegalArgumentException("Error in ACL SETUSER modifier '"
                + rule.substring(0, Math.min(rule.length(), QUOTED_CHARS_MAX)) + "': " + why);
    }

    private void applyKeyword(String rule) {
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "on" -> enabled = true;
            case "off" -> enabled = false;
            case "resetpass" -> passwords.clear();
            case "resetkeys" -> removePatterns(permission -> permission != Permission.CHANNEL);
            case "resetchannels" -> removePatterns(permission -> permission == Permission.CHANNEL);
            case "allkeys" -> addKeys("~*");
            case "allchannels" -> addChannels("&*");
            case "alldbs" -> databases = DatabaseSet.ALL;
            case "resetdbs" -> databases = DatabaseSet.NONE;
            case "allcommands" -> changeCommands("+@all");
            case "nocommands" -> changeCommands("-@all");
            case "reset" -> {
                enabled = false;
                passwords.clear();
                removePatterns(_ -> true);
                databases = DatabaseSet.ALL;
                changeCommands("-@all");
            }
            case "nopass" -> throw refusal(rule, "Every user needs a password");
            // There are no selectors, and `RESTORE` always checks its payload.
            case "clearselectors", "sanitize-payload", "skip-sanitize-payload" -> {
            }
            default -> databases = databasesIn(rule);
        }
    }

    /// As in Valkey, `db=` replaces the databases so far.
    private static DatabaseSet databasesIn(String rule) {
        if (!DATABASES.matcher(rule).matches()) throw refusal(rule, "Syntax error");
        try {
            return DatabaseSet.parse(List.of(rule.substring("db=".length()).split(",", -1)));
        } catch (IllegalArgumentException invalid) {
            throw refusal(rule, String.valueOf(invalid.getMessage()));
        }
    }

    // Passwords.

    private void addPassword(String rule, Map<String, PasswordHash> hashes) {
        if (rule.charAt(0) == '>' && rule.length() - 1 < Secrets.PASSWORD_LENGTH_MIN) {
            throw refusal(">...",
                    "A password has at least " + Secrets.PASSWORD_LENGTH_MIN + " characters");
        }
        var hash = hash(rule, hashes);
        if (hash != null && !passwords.contains(hash)) passwords.add(hash);
    }

    private void removePassword(String rule, Map<String, PasswordHash> hashes) {
        var hash = hash(rule, hashes);
        if (hash != null && !passwords.remove(hash)) {
            throw refusal(rule,
                    "The password you are trying to remove from the user does not exist");
        }
    }

    private @Nullable PasswordHash hash(String rule, Map<String, PasswordHash> hashes) {
        var digest = digest(rule);
        if (digest != null) return hashes.get(digest);
        var id = rule.substring(1);
        if (!DIGEST.matcher(id).matches()) {
            throw refusal(rule, "The password hash must be exactly 64 characters and contain only"
                    + " lowercase hexadecimal characters");
        }
        return Stream.concat(Stream.of(before), settings.users().stream())
                .flatMap(user -> user.passwords().stream())
                .filter(each -> AclText.id(each).equals(id)).findFirst()
                .orElseThrow(() -> refusal(rule,
                        "This is the ID of a password that no user of this cluster has"));
    }

    // Keys and channels.

    private void addKeys(String rule) {
        int tilde = rule.indexOf('~');
        if (tilde < 0 || tilde > 0 && !KEY_PERMISSIONS.matcher(rule.substring(0, tilde)).matches())
            throw refusal(rule, "Syntax error");
        var letters = tilde == 0 ? "RW" : rule.substring(1, tilde).toUpperCase(Locale.ROOT);
        if (rule.equals("~*")) {
            removePatterns(permission -> permission != Permission.CHANNEL);
        } else if (hasAll(Permission.READ) && hasAll(Permission.WRITE)) {
            throw refusal(rule, "Adding a pattern after the * pattern (or the 'allkeys' flag) is"
                    + " not valid and does not have any effect. Try 'resetkeys' to start with an"
                    + " empty list of patterns");
        }
        if (letters.contains("R")) add(rule, Permission.READ, rule.substring(tilde + 1));
        if (letters.contains("W")) add(rule, Permission.WRITE, rule.substring(tilde + 1));
    }

    private void addChannels(String rule) {
        if (rule.equals("&*")) {
            removePatterns(permission -> permission == Permission.CHANNEL);
        } else if (hasAll(Permission.CHANNEL) && behindAllChannels == null) {
            behindAllChannels = rule;
        }
        add(rule, Permission.CHANNEL, rule.substring(1));
    }

    private boolean hasAll(Permission permission) {
        return patterns.contains(new Rule(permission, Bytes.EMPTY));
    }

    private void removePatterns(Predicate<Permission> isRemoved) {
        patterns.removeIf(each -> isRemoved.test(each.permission()));
        globs.removeIf(each -> isRemoved.test(each.permission()));
    }

    private void add(String rule, Permission permission, String pattern) {
        if (pattern.chars().anyMatch(each -> each == 0 || each == ' ' || each >= 9 && each <= 13))
            throw refusal(rule, "Syntax error");
        var prefix = AclText.prefix(pattern);
        try {
            if (prefix == null)
                globs.add(new GlobRule(permission, Bytes.wrap(pattern.getBytes(ISO_8859_1))));
            else
                patterns.add(new Rule(permission, prefix));
        } catch (IllegalArgumentException invalid) {
            throw refusal(rule, String.valueOf(invalid.getMessage()));
        }
        if (patterns.size() + globs.size() > User.RULES_MAX) {
            throw refusal(rule, "A user has at most " + User.RULES_MAX
                    + " patterns, and one for reading and writing counts twice");
        }
    }

    private void changeCommands(String rule) {
        if (!commands.add(rule)) throw refusal(rule, "Unknown command or category name in ACL");
    }
}
