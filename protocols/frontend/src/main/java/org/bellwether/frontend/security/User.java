package org.bellwether.frontend.security;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// A user as the cluster stores it.
///
/// @param enabled   whether it can log in
/// @param passwords any of them is accepted, so that programs can change to a new one one after the other
/// @param acl       from which `rules` follow, if `ACL SETUSER` has given them; otherwise null
public record User(String name, boolean enabled, List<PasswordHash> passwords, List<Rule> rules,
        @Nullable AclRules acl) {
    /// Redis clients that send only a password log in as this user.
    public static final String DEFAULT = "default";
    public static final int PASSWORDS_MAX = 4;
    public static final int RULES_MAX = 64;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.@-]{1,64}");

    public User {
        Objects.requireNonNull(name, "name");
        passwords = List.copyOf(passwords);
        rules = List.copyOf(rules);
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "the name of a user has 1 to 64 of the characters A-Z a-z 0-9 _ . @ -");
        }
        requireAtMost(PASSWORDS_MAX, passwords.size(), "passwords");
        requireAtMost(RULES_MAX, rules.size(), "rules");
        if (acl != null) {
            requireAtMost(RULES_MAX, acl.patterns().size() + acl.globs().size(), "rules");
            requireAtMost(CommandRule.MAX, acl.commandRules().size(), "ACL rules about commands");
            if (!rules.equals(acl.permissions()))
                throw new IllegalArgumentException("the permissions differ from the ACL rules");
        }
    }

    public User(String name, boolean enabled, List<PasswordHash> passwords, List<Rule> rules) {
        this(name, enabled, passwords, rules, null);
    }

    /// Whether a user can have this name.
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    private static void requireAtMost(int limit, int count, String what) {
        if (count > limit) {
            throw new IllegalArgumentException(
                    "%d %s; a user has at most %d".formatted(count, what, limit));
        }
    }

    public User withEnabled(boolean nowEnabled) {
        return new User(name, nowEnabled, passwords, rules, acl);
    }

    public User withPasswords(List<PasswordHash> newPasswords) {
        return new User(name, enabled, newPasswords, rules, acl);
    }

    /// Replaces all permissions, also what `ACL SETUSER` has said about commands.
    public User withRules(List<Rule> newRules) {
        return new User(name, enabled, passwords, newRules);
    }

    /// Limits the permissions for keys to some databases.
    ///
    /// @throws IllegalArgumentException if the user is an administrator
    public User withDatabases(DatabaseSet databases) {
        if (databases.equals(aclRules().databases())) return this;
        if (rules.contains(Rule.ADMIN))
            throw new IllegalArgumentException("an administrator has all databases");
        return withAcl(aclRules().withDatabases(databases));
    }

    /// Grants the channels with these prefixes, also across databases. Called after [#withDatabases].
    public User withSharedChannels(List<Bytes> prefixes) {
        if (prefixes.isEmpty() || rules.contains(Rule.ADMIN)) return this;
        var shared = aclRules();
        for (var prefix : prefixes)
            shared = shared.withSharedChannels(prefix);
        return shared.equals(aclRules()) ? this : withAcl(shared);
    }

    /// Replaces all permissions.
    public User withAcl(AclRules newAcl) {
        return new User(name, enabled, passwords, newAcl.permissions(), newAcl);
    }

    /// Returns the permissions as Redis describes them.
    public AclRules aclRules() {
        return acl == null ? AclRules.of(rules) : acl;
    }

    /// Whether the user may administer the cluster.
    public boolean isAdmin() {
        return enabled && rules.contains(Rule.ADMIN);
    }
}
