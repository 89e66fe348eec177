package org.bellwether.frontend.security;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A rule of `ACL SETUSER` about commands.
///
/// @param word in lower case: a command, `command|subcommand`, or `@category`
public record CommandRule(boolean allows, String word) {
    public static final String ALL = "@all";
    /// Rules of one user; more than there are commands.
    public static final int MAX = 512;

    /// @param text begins with `+` or `-`
    public static CommandRule parse(String text) {
        return new CommandRule(text.startsWith("+"), text.substring(1).toLowerCase(Locale.ROOT));
    }

    @Override
    public String toString() {
        return (allows ? "+" : "-") + word;
    }

    /// Returns the last rule with one of these words; null if there is none.
    public static @Nullable CommandRule last(List<CommandRule> rules, Set<String> words) {
        for (var rule : rules.reversed())
            if (words.contains(rule.word)) return rule;
        return null;
    }
}
