package org.bellwether.node.space;

import java.time.Duration;
import java.util.List;
import org.bellwether.contract.NodeLimits;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.history.FeedStates;
import org.bellwether.node.eviction.LogEnd;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives up the backlogs of feeds, the largest first, so that no write is refused for their sake. It
/// lives for one term.
///
/// A write that lacks space waits until enough of one backlog is gone, and then runs again. Three limits
/// act earlier. A disk frees the space of deleted rows only after a compaction, so backlogs may not
/// exceed its free space. They may take only half of `maxmemory` from keys that are evicted for them.
/// And deletes are never refused, so their copies must not use up the reserve of tables in memory.
public final class FeedSpace {
    private static final Logger log = LoggerFactory.getLogger(FeedSpace.class);
    private static final long DISK_CHECK_NANOS = Duration.ofMillis(250).toNanos();
    /// Smaller backlogs are not worth a look at the disk.
    private static final long DISK_CHECK_BYTES_MIN = 1024 * 1024;
    /// The voters report at their heartbeats whether they are full.
    private static final long REPORTS_NANOS = Duration.ofMillis(300).toNanos();

    private final SpaceParts parts;
    private Need need = Need.NOTHING;
    /// The memory that the waiting write takes in the tables.
    private long neededBytes;
    /// When the last entry that may have freed space was still to be applied.
    private long freedNanos;
    private long diskCheckedNanos;
    /// Whether an entry could not be appended, so that the next write must not wait for another one.
    private boolean hasFailed;

    /// The space that a write waits for.
    private enum Need {
        NOTHING,
        /// Below `maxmemory`. Dead pages do not count there.
        LESS_DATA,
        /// On disk or in memory.
        FEWER_ROWS,
        /// The same, and the pages that make this space are dead already.
        DELETED_PAGES
    }

    FeedSpace(SpaceParts parts) {
        this.parts = parts;
        this.diskCheckedNanos = parts.loop().nanoTime();
        this.freedNanos = diskCheckedNanos - REPORTS_NANOS;
    }

    /// Asks for space for the entry's last write, which would be refused. Returns false if no feed has any.
    boolean request(OpenEntry entry, boolean isOverMaxmemory) {
        var feeds = entry.feedsBefore();
        neededBytes = entry.rowBytes() + entry.bytes();
        // An entry that deletes the last pages frees their space only when it is applied.
        boolean hasAny = isOverMaxmemory
                ? feeds.backlogBytes() > 0
                : feeds.hasPages() || parts.machine().catalog().feeds().hasPages();
        boolean isPossible = hasAny && !hasFailed;
        hasFailed = false;
        if (isPossible) need = isOverMaxmemory ? Need.LESS_DATA : Need.FEWER_ROWS;
        return isPossible;
    }

    /// Whether a write waits for [#makeRoom].
    public boolean isRequested() {
        return need != Need.NOTHING;
    }

    /// Appends at most one entry for each feed, and returns whether writes may follow.
    ///
    /// @param end must be open
    public boolean makeRoom(LogEnd end) {
        var feeds = end.layers().catalog().feeds();
        if (need == Need.NOTHING) {
            if (!feeds.isEmpty()) giveUpExcess(end);
            return true;
        }
        long before = end.index();
        if (parts.storage().appliedIndex() < before) {
            if (parts.machine().catalog().feeds().hasPages()) freedNanos = parts.loop().nanoTime();
            return false;
        }
        // All later writes wait too, so the other dead pages are left to later entries.
        boolean hasEnough = need == Need.DELETED_PAGES && parts.hasRoom()
                && parts.storage().roomBytes() >= neededBytes;
        if (need != Need.LESS_DATA && feeds.deadBytes() > 0 && !hasEnough) {
            end.remove(end.stamp(), List.of());
        } else if (need != Need.DELETED_PAGES && feeds.backlogBytes() > 0) {
            giveUpLargest(end, feeds, "a write needs its space");
        } else {
            if (!awaitsReports()) need = Need.NOTHING;
            return need == Need.NOTHING;
        }
        freedNanos = parts.loop().nanoTime();
        hasFailed = end.index() == before;
        need = hasFailed || need == Need.LESS_DATA ? Need.NOTHING : Need.DELETED_PAGES;
        return need == Need.NOTHING;
    }

    /// Whether the write would be refused, or cost another backlog, because of outdated reports.
    private boolean awaitsReports() {
        return parts.storage().hasRoom() && !parts.hasRoom()
                && parts.loop().nanoTime() - freedNanos < REPORTS_NANOS;
    }

    private void giveUpExcess(LogEnd end) {
        for (long before = -1; end.index() > before && end.isOpen();) {
            before = end.index();
            var feeds = end.layers().catalog().feeds();
            var reason = whyTooLarge(feeds);
            if (reason != null) giveUpLargest(end, feeds, reason);
        }
    }

    /// The tables stop growing while there are enough dead pages, because each entry deletes more than
    /// it adds.
    private boolean threatenReserve(FeedStates feeds) {
        long roomBytes = parts.storage().roomBytes() - parts.unapplied().rowBytes();
        return feeds.backlogBytes() > Math.max(0, roomBytes) && !parts.storage().hasRoom()
                && feeds.deadBytes() < NodeLimits.ENTRY_WORK_BYTES;
    }

    /// Returns null if the backlogs may stay.
    private @Nullable String whyTooLarge(FeedStates feeds) {
        long bytes = feeds.backlogBytes();
        if (threatenReserve(feeds)) return "backlogs take the memory that is reserved for deletes";
        if (bytes > parts.eviction().evictionBytes() / 2)
            return "backlogs take half of maxmemory";
        long nowNanos = parts.loop().nanoTime();
        if (bytes < DISK_CHECK_BYTES_MIN || nowNanos - diskCheckedNanos < DISK_CHECK_NANOS)
            return null;
        diskCheckedNanos = nowNanos;
        return bytes > parts.storage().space().freeBytes()
                ? "backlogs exceed the free disk space"
                : null;
    }

    private static void giveUpLargest(LogEnd end, FeedStates feeds, String reason) {
        var feed = feeds.largest();
        long before = end.index();
        end.giveUpFeed(feed.name());
        if (end.index() > before && !feed.hasLostAfter(feed.acknowledged())) {
            log.warn("the feed '{}' has lost its backlog of {} bytes, because {}; its consumer must"
                    + " resync", feed.name(), feed.backlog().bytes(), reason);
        }
    }
}
