package org.bellwether.redis.toolkit;

import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// Writes the reply to a command from the result of the store. [OutcomeErrors] has the errors that all commands share.
@FunctionalInterface
public interface ReplyFormat {
    void applied(Result result, ReplyWriter out);

    /// Writes the reply for a step of a transaction or a script.
    default void writeStep(Outcome outcome, ReplyWriter out) {
        switch (outcome) {
            case Outcome.Applied(var result, var _) -> applied(result, out);
            case Outcome.Refused(Refusal.ConditionFailed(var current, var _)) ->
                conditionFailed(current, out);
            default -> out.error(OutcomeErrors.of(outcome));
        }
    }

    /// The error reply if the command failed, or if its outcome is unknown.
    default String error(Outcome outcome) {
        return OutcomeErrors.of(outcome);
    }

    /// Writes the reply if the command's condition was not met.
    ///
    /// @param current the value of the key; null if the key does not exist
    default void conditionFailed(@Nullable Versioned current, ReplyWriter out) {
        out.nullBulkString();
    }
}
