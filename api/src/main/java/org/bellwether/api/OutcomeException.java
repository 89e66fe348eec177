package org.bellwether.api;

import java.util.Locale;

/// A request was not applied, or it is unknown whether it was. [#outcome] says which.
public final class OutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Outcome outcome;

    /// Describes an outcome that is not applied.
    public OutcomeException(Outcome outcome) {
        this(outcome, describe(outcome));
    }

    OutcomeException(Outcome outcome, String message) {
        super(message);
        this.outcome = outcome;
    }

    /// Returns the outcome of the request; never [Outcome.Applied].
    public Outcome outcome() {
        return outcome;
    }

    private static String describe(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Refused(var why) -> describe(why);
            case Outcome.NotLeader _ ->
                "this node does not lead and could not forward the request; nothing happened";
            case Outcome.Overloaded(var _, var what) -> what + "; nothing happened";
            case Outcome.Unknown(var why) ->
                why + "; the write may have been applied, or may still be";
            case Outcome.Accepted(var write) ->
                "only the leader is known to have the write " + write;
            case Outcome.Applied _ ->
                throw new IllegalArgumentException("the request was applied");
        };
    }

    /// Leaves out the current value of the key, which may be long or secret.
    private static String describe(Refusal refusal) {
        return switch (refusal) {
            case Refusal.ConditionFailed(var current, var at) -> current == null
                    ? "the condition did not hold at revision " + at
                    : "the condition did not hold: the key was last modified at revision "
                            + current.modified();
            case Refusal.OverLimit over -> over.toString();
            case Refusal.Malformed(var what) -> what;
            case Refusal.Conflict(var what) -> what;
            case Refusal.Rejected(var error) -> error;
            case Refusal.StorageFull(var what) -> what;
            case Refusal.Forbidden(var what) -> what;
            case Refusal.Lost(var write) -> "the write " + write + " was lost in a failover";
            case Refusal.Forgotten(var write, var base) ->
                "it is unknown whether the write " + write + " survived: the log now begins at "
                        + base;
            case Refusal.Compacted(var oldest) -> "the history begins after revision " + oldest;
            case Refusal.NotYet(var newest) -> "the newest revision is " + newest;
            case Refusal.NoLease _ -> "the lease has expired, was revoked, or never existed";
            case Refusal.NoFeed(var name) -> "there is no feed '" + name + "'";
            case Refusal.Arithmetic(var fault) -> "the value cannot be incremented: "
                    + fault.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }
}
