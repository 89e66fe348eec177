package org.bellwether.node.time;

import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import org.bellwether.machine.Machine;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// Says since when all voters have run a binary with a newer cluster version. The upgrade is finalized
/// some time after that, and until then every node can return to the previous binary.
///
/// It is a note in the tables, so it outlasts elections and restarts. Each leader renews it with its
/// term. A term without a renewal voids it, because that leader may have run the previous binary.
///
/// @param sinceMillis as [Stamp#elapsedMillis]
public record UpgradeAnnouncement(int version, long term, long sinceMillis) {
    static final String NOTE = "upgrade";
    private static final Pattern TEXT = Pattern.compile("([0-9]{1,9}) ([0-9]{1,18}) ([0-9]{1,18})");

    /// Returns the announcement of this binary's newest version; null if there is none.
    public static @Nullable UpgradeAnnouncement in(Machine machine) {
        var parts = TEXT.matcher(machine.catalog().settings().note(NOTE));
        if (!parts.matches() || Integer.parseInt(parts.group(1)) != machine.versionMax())
            return null;
        return new UpgradeAnnouncement(machine.versionMax(), Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)));
    }

    String text() {
        return version + " " + term + " " + sinceMillis;
    }

    long millisLeft(Duration delay, Stamp now) {
        return Math.max(0, sinceMillis + delay.toMillis() - now.elapsedMillis());
    }

    /// Returns the time of the automatic finalization.
    public Instant end(Duration delay, Stamp now) {
        return Instant.ofEpochMilli(now.clockMillis() + millisLeft(delay, now));
    }
}
