package org.bellwether.resp.permissions;

/// Why a user may not run a command.
///
/// @param text for the user; in the words of Redis, if it has any
public record Denial(Kind kind, String text) {
    private static final String START = "this user has no permissions to ";
    public static final Denial KEYS = new Denial(Kind.KEY,
            START + "access one of the keys used as arguments");
    static final Denial CHANNELS = new Denial(Kind.CHANNEL,
            START + "access one of the channels used as arguments");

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
        return new Denial(Kind.COMMAND, START + "run the '" + name + "' command");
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
