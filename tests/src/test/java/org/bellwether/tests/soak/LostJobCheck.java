package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A job is lost if it was acknowledged, and has not run after [SoakRun#TIMEOUT].
final class LostJobCheck {
    private final Map<String, Duration> missingSince = new HashMap<>();
    private final Set<String> reported = new HashSet<>();

    /// @param missing the acknowledged jobs that have not run
    /// @return whether none of them is still expected
    boolean check(List<String> missing, Duration now) {
        missingSince.keySet().retainAll(Set.copyOf(missing));
        var lost = new ArrayList<String>();
        for (var job : missing) {
            var waited = now.minus(missingSince.computeIfAbsent(job, _ -> now));
            if (waited.compareTo(SoakRun.TIMEOUT) > 0 && reported.add(job)) lost.add(job);
        }
        assertEquals(List.of(), lost, "lost jobs");
        return reported.containsAll(missing);
    }
}
