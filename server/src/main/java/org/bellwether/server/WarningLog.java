package org.bellwether.server;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Logs each warning about the cluster once while it lasts.
///
/// A new node may get its vote just before it announces its zone. So while only some voters have a
/// zone, the warnings wait for the others.
final class WarningLog {
    static final Duration ZONE_DELAY = Duration.ofSeconds(10);

    private final Consumer<String> log;
    private List<String> logged = List.of();
    private @Nullable Long zoneMissingSinceNanos;

    WarningLog(Consumer<String> log) {
        this.log = log;
    }

    /// @param zones of the voters; an empty text for a voter without one
    /// @return false if the caller must call again after [#ZONE_DELAY]
    boolean update(List<String> warnings, List<String> zones, long nowNanos) {
        if (zones.contains("") && !zones.stream().allMatch(String::isEmpty)) {
            if (zoneMissingSinceNanos == null) zoneMissingSinceNanos = nowNanos;
            if (nowNanos - zoneMissingSinceNanos < ZONE_DELAY.toNanos()) return false;
        } else {
            zoneMissingSinceNanos = null;
        }
        for (var warning : warnings) {
            if (!logged.contains(warning)) log.accept(warning);
        }
        logged = warnings;
        return true;
    }

    void clear() {
        logged = List.of();
        zoneMissingSinceNanos = null;
    }
}
