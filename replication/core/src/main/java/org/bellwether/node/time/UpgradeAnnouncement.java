package org.bellwether.node.time;

import java.time.Instant;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// Remembers when the leader announced that all nodes support a newer cluster version. The upgrade
/// is finalized after [MaintenanceConfig#upgradeAfter], or earlier with a
/// [org.bellwether.api.Command.Upgrade]. Until then, every node can return to the previous binary.
///
/// Every node follows the announcement in the log, to show its end. A marker with the version in
/// effect makes it. A marker with a lower version withdraws it, and so does a new term. Every
/// release can apply both markers, because no marker lowers the version.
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

    /// A node runs the previous binary, or may have done so.
    void withdraw() {
        madeMillis = 0;
    }

    boolean isDue(Stamp now) {
        return isMade() && millisLeft(now) == 0;
    }

    private long millisLeft(Stamp now) {
        return Math.max(0, madeMillis + delayMillis - now.elapsedMillis());
    }

    /// Returns the time of the automatic finalization; null if none is announced.
    @Nullable
    Instant end(Stamp now) {
        return isMade() ? Instant.ofEpochMilli(now.clockMillis() + millisLeft(now)) : null;
    }
}
