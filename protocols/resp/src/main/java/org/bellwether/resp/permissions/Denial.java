package org.bellwether.resp.permissions;

/// Why a user may not run a command.
///
/// @param text for the user; in the words of Redis, if it has any
public record Denial(Kind kind, String text) {
    public static final Denial KEYS = new Denial(Kind.KEY, "No permissions to access a key");
    static final Denial CHANNELS = new Denial(Kind.CHANNEL, "No permissions to access a channel");

    /// In the words of Valkey.
    static final Denial DATABASE = new Denial(Kind.DATABASE, "No permissions to access database");

    public enum Kind {
        COMMAND("no permission to execute the command or subcommand"), KEY(
                "no permission to touch the specified keys"), CHANNEL(
                        "no permission to access one of the channels used as arguments"), DATABASE(
                                "no permission to access the database");

        private final String lostInTransaction;

        Kind(String lostInTransaction) {
            this.lostInTransaction = lostInTransaction;
        }
    }

    public static Denial ofCommand(String name) {
        return new Denial(Kind.COMMAND,
                "this user has no permissions to run the '" + name + "' command");
    }

    public String error() {
        return "NOPERM " + text;
    }

    /// Returns the error if the command was allowed when the transaction queued it.
    public String errorInTransaction() {
        return "NOPERM ACLs rules changed between the moment the transaction was accumulated and the"
                + " EXEC call. This command is no longer allowed for the following reason: "
                + kind.lostInTransaction;
    }
}
