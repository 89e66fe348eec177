package org.bellwether.server.security;

import java.util.Locale;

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
}
