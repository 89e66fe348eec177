package org.bellwether.server.start;

import org.bellwether.server.transport.Claim;
import org.jspecify.annotations.Nullable;

/// The results of a start's earlier steps.
///
/// @param claim       the latest one, also from an earlier start; null if there was none
/// @param isPrepared  whether [StartStep.Prepare] is done
/// @param hasListened whether [StartStep.Listen] is done, since the last wait
/// @param hasSurveyed the same for [StartStep.Survey]
public record Findings(@Nullable Claim claim, boolean isPrepared, boolean hasListened,
        boolean hasSurveyed, Answer last) {

    /// @param noted the claim in the directory
    public static Findings atStart(@Nullable Claim noted) {
        return new Findings(noted, false, false, false, Answer.NONE);
    }

    /// @param heard null if no cluster has dialed
    public Findings afterListening(@Nullable Claim heard) {
        return new Findings(heard == null ? claim : heard, isPrepared, true, hasSurveyed,
                heard == null ? last : Answer.NONE);
    }

    public Findings withClaim(@Nullable Claim noted) {
        return new Findings(noted, isPrepared, hasListened, hasSurveyed, last);
    }

    public Findings afterPreparing() {
        return new Findings(claim, true, hasListened, hasSurveyed, last);
    }

    public Findings afterSurvey(boolean areAllEmpty) {
        return new Findings(claim, isPrepared, hasListened, true,
                areAllEmpty ? new Answer.AllEmpty() : last);
    }

    public Findings with(Answer answer) {
        return new Findings(claim, isPrepared, hasListened, hasSurveyed, answer);
    }

    /// Forgets what may have changed, after a wait or a change of the directory.
    public Findings again() {
        return new Findings(claim, isPrepared, false, false, Answer.NONE);
    }
}
