package org.bellwether.server.resp.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.server.resp.connection.ServedCommand;
import org.bellwether.server.security.AclRules;
import org.bellwether.server.security.AclText;
import org.bellwether.server.security.CommandKind;
import org.bellwether.server.security.PasswordHash;
import org.bellwether.server.security.Right;
import org.bellwether.server.security.Rule;
import org.bellwether.server.security.Secrets;
import org.bellwether.server.security.SecuritySettings;
import org.bellwether.server.security.User;
import org.jspecify.annotations.Nullable;

/// Applies the rules of one `ACL SETUSER` to a user, in their order. A rule that the rights cannot express is refused with an
/// [IllegalArgumentException], whose message is the error for the client.
final class AclChange {
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern KEY_RIGHTS = Pattern.compile("%[RWrw]+");
    private static final int QUOTED_CHARS_MAX = 128;

    private final CommandTable<ServedCommand> table;
    private final SecuritySettings settings;
    private final User before;
    private final List<PasswordHash> passwords;
    private final List<Rule> patterns;
    private final Set<CommandKind> commands = EnumSet.noneOf(CommandKind.class);
    private boolean enabled;
    /// The last rule that asks for the commands of an administrator by name.
    private @Nullable String asksForAdmin;

    /// @throws IllegalArgumentException if no user can have this name
    AclChange(CommandTable<ServedCommand> table, SecuritySettings settings, String name) {
        this.table = table;
        this.settings = settings;
        var stored = settings.user(name);
        before = stored == null
                ? new User(name, false, List.of(), List.of()).withAcl(AclRules.NONE)
                : stored;
        enabled = before.enabled();
        passwords = new ArrayList<>(before.passwords());
        patterns = new ArrayList<>(before.aclRules().patterns());
        commands.addAll(before.aclRules().commands());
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
        var acl = new AclRules(patterns, commands);
        if (asksForAdmin != null && commands.contains(CommandKind.ADMIN) && !acl.isAdmin()) {
            throw refusal(asksForAdmin, "An administrator can read and change all keys, so it"
                    + " also needs '~* +@read +@write'");
        }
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
            case "resetkeys" -> patterns.removeIf(each -> each.right() != Right.CHANNEL);
            case "resetchannels" -> patterns.removeIf(each -> each.right() == Right.CHANNEL);
            case "allkeys" -> addKeys("~*");
            case "allchannels" -> addChannels("&*");
            case "allcommands" -> changeCommands("+@all");
            case "nocommands" -> changeCommands("-@all");
            case "reset" -> {
                enabled = false;
                passwords.clear();
                patterns.clear();
                commands.clear();
            }
            case "nopass" -> throw refusal(rule, "Every user needs a password");
            // There are no selectors, and `RESTORE` always checks its payload.
            case "clearselectors", "sanitize-payload", "skip-sanitize-payload" -> {
            }
            default -> throw refusal(rule, "Syntax error");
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
        if (tilde < 0 || tilde > 0 && !KEY_RIGHTS.matcher(rule.substring(0, tilde)).matches())
            throw refusal(rule, "Syntax error");
        var letters = tilde == 0 ? "RW" : rule.substring(1, tilde).toUpperCase(Locale.ROOT);
        var prefix = prefix(rule, rule.substring(tilde + 1));
        if (rule.equals("~*")) {
            patterns.removeIf(each -> each.right() != Right.CHANNEL);
        } else if (hasAll(Right.READ) && hasAll(Right.WRITE)) {
            throw refusal(rule, "Adding a pattern after the * pattern (or the 'allkeys' flag) is"
                    + " not valid and does not have any effect. Try 'resetkeys' to start with an"
                    + " empty list of patterns");
        }
        if (letters.contains("R")) add(rule, new Rule(Right.READ, prefix));
        if (letters.contains("W")) add(rule, new Rule(Right.WRITE, prefix));
    }

    private void addChannels(String rule) {
        var prefix = prefix(rule, rule.substring(1));
        if (prefix.isEmpty()) {
            patterns.removeIf(each -> each.right() == Right.CHANNEL);
        } else if (hasAll(Right.CHANNEL)) {
            throw refusal(rule, "Adding a pattern after the * pattern (or the 'allchannels' flag)"
                    + " is not valid and does not have any effect. Try 'resetchannels' to start"
                    + " with an empty list of channels");
        }
        add(rule, new Rule(Right.CHANNEL, prefix));
    }

    private boolean hasAll(Right right) {
        return patterns.contains(new Rule(right, Bytes.EMPTY));
    }

    private void add(String rule, Rule pattern) {
        if (patterns.contains(pattern)) return;
        if (patterns.size() == User.RULES_MAX) {
            throw refusal(rule, "A user has at most " + User.RULES_MAX
                    + " patterns, and one for reading and writing counts twice");
        }
        patterns.add(pattern);
    }

    private static Bytes prefix(String rule, String pattern) {
        if (pattern.chars().anyMatch(each -> each == 0 || each == ' ' || each >= 9 && each <= 13))
            throw refusal(rule, "Syntax error");
        var prefix = AclText.prefix(pattern);
        if (prefix == null)
            throw refusal(rule, "A pattern must be a prefix with one * behind it, such as 'app:*'");
        return prefix;
    }

    // Commands.

    private void changeCommands(String rule) {
        boolean allows = rule.charAt(0) == '+';
        var word = rule.substring(1).toLowerCase(Locale.ROOT);
        if (AclText.COMMANDS.containsKey(word)) {
            AclText.apply(allows, word, commands);
            if (allows && (word.equals("@admin") || word.equals("@dangerous"))) asksForAdmin = rule;
            return;
        }
        var named = commandsOf(rule, word);
        // `@connection` also has `CLIENT LIST` and the like, which stay with the administrators.
        boolean isOpenToAll = word.equals("@connection")
                || named.stream().allMatch(each -> each.rights().kind() == null);
        if (named.isEmpty() || allows && isOpenToAll) return;
        throw refusal(rule, isOpenToAll
                ? "Every user may run these commands"
                : "Commands are allowed and forbidden by @all, @read, @write, @pubsub, @scripting,"
                        + " @admin, @dangerous and the categories of types other than @string;"
                        + " singly only KEYS, INFO, FLUSHALL, FLUSHDB, SWAPDB, SORT, SORT_RO and"
                        + " RESTORE");
    }

    private List<ServedCommand> commandsOf(String rule, String word) {
        if (word.startsWith("@") && AclCategory.OF_REDIS.contains(word.substring(1)))
            return table.inCategory(word);
        var command = table.findByName(word.getBytes(ISO_8859_1));
        if (command != null) return CommandTable.withSubcommands(command).toList();
        throw refusal(rule, "Unknown command or category name in ACL");
    }
}
