package org.bellwether.resp.scripts;

import java.io.Serial;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;

/// Stops a script and drops its writes. Lua code cannot catch it.
///
/// A script for Redis expects only the errors that Redis has. If another one ended it halfway, the writes so far would be a
/// state that its author has never planned for, such as a job that has left one list and reached no other.
final class ScriptStoppedException extends RuntimeException {
    static final String OVER_LIMIT = "ERR the script exceeded the limit of ";

    @Serial
    private static final long serialVersionUID = 1;

    /// @param error begins with an error code
    ScriptStoppedException(String error) {
        super(error + "; nothing was changed", null, false, false);
    }

    /// @param limit completes "the limit of"
    static ScriptStoppedException limit(String limit) {
        return new ScriptStoppedException(OVER_LIMIT + limit);
    }

    /// @param command that has exceeded the limit
    static ScriptStoppedException limit(Refusal.OverLimit over, String command) {
        var amount = over.limit() + " " + over.unit();
        if (over.isAbout(Subject.TRANSACTION)) return limit(amount + " in its writes");
        if (over.isAbout(Subject.ANSWER)) return limit(amount + " in the replies to its commands");
        return limit("%s in '%s' (%s of %d %s)".formatted(amount, command, over.what(),
                over.actual(), over.unit()));
    }

    static ScriptStoppedException steps(long stepsMax) {
        return limit(stepsMax + " steps");
    }

    static ScriptStoppedException output(int bytesMax) {
        return limit(bytesMax + " bytes of replies and messages");
    }

    String reply() {
        return String.valueOf(getMessage());
    }
}
