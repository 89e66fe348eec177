package org.bellwether.client;

import java.util.concurrent.atomic.AtomicLong;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Revision;

/// The highest revision that a client has written or seen. Its reads wait for that on any node. Safe
/// for several threads.
final class ReadFloor {
    private final AtomicLong highest = new AtomicLong();

    Revision revision() {
        return new Revision(highest.get());
    }

    /// Called before the application gets the outcome.
    void raiseTo(Outcome outcome) {
        long seen = switch (outcome) {
            case Outcome.Applied applied -> applied.at().number();
            case Outcome.Refused(Refusal.ConditionFailed failed) -> failed.at().number();
            default -> 0;
        };
        if (seen > highest.get()) highest.accumulateAndGet(seen, Math::max);
    }

    /// Returns a consistency that also covers this floor. A [Consistency.Including] cannot.
    Consistency covering(Consistency asked) {
        var floor = revision();
        return switch (asked) {
            case Consistency.Local _ when floor.number() > 0 -> new Consistency.AtLeast(floor);
            case Consistency.AtLeast(var least) when least.compareTo(floor) < 0 ->
                new Consistency.AtLeast(floor);
            default -> asked;
        };
    }
}
