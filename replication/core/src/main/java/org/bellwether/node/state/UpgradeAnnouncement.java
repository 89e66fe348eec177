package org.bellwether.node.state;

import java.time.Instant;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// Remembers when the log announced newer rules for the state machine. They come into effect after
/// [MaintenanceConfig#upgradeAfter], or earlier with a [org.bellwether.api.Command.Upgrade]. Until then the previous
/// program can be started on every node again.
///
/// Every node remembers the announcement, to show its end. Each new leader announces the rules again.
final class UpgradeAnnouncement {
    private final long delayMillis;
    /// The time of the announcement, as [Stamp#elapsedMillis]; 0 if there is no announcement.
    private long madeMillis;

    UpgradeAnnouncement(MaintenanceConfig config) {
        this.delayMillis = config.upgradeAfter().toMillis();
    }

    /// @param atMillis the time, as [Stamp#elapsedMillis]
    void make(long atMillis) {
        madeMillis = atMillis;
    }

    private boolean isMade() {
        return madeMillis > 0;
    }

    /// A node runs the previous program, or may have done so.
    void withdraw() {
        madeMillis = 0;
    }

    boolean isDue(Stamp now) {
        return isMade() && millisLeft(now) == 0;
    }

    private long millisLeft(Stamp now) {
        return Math.max(0, madeMillis + delayMillis - now.elapsedMillis());
    }

    /// Returns when the rules come into effect by themselves; null if they were not announced.
    @Nullable
    Instant end(Stamp now) {
        return isMade() ? Instant.ofEpochMilli(now.clockMillis() + millisLeft(now)) : null;
    }
}
