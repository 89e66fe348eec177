package org.bellwether.node.redelivery;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides about kept pops. It is not final, so that the simulation can plant a bug in each rule.
public class RedeliveryRules {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    /// Twice the time after which a working node has decided.
    private static final Duration AGE_MAX = Duration.ofSeconds(60);

    /// Whether a closed connection returns a pop that was sent, and that no further pop has followed.
    /// Without a failure, the worker has just taken its job and left.
    public boolean returnsAtClose(boolean hasFailure) {
        return hasFailure;
    }

    /// Whether a node returns a pop of its own ID. It does not know those of its earlier processes,
    /// and those that it has given up.
    public boolean returnsOwn(boolean isKnown) {
        return !isKnown;
    }

    /// Whether the leader returns a pop of another node. The age covers a node that answers, but
    /// cannot apply the log.
    ///
    /// @param silence of that node in this term; null if it is no member
    public boolean returnsForeign(@Nullable Duration silence, Duration age) {
        return silence == null || silence.compareTo(SILENCE_MAX) >= 0
                || age.compareTo(AGE_MAX) >= 0;
    }
}
