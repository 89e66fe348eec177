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
    /// Smaller backlogs are not worth a look at the disk, or a second wait.
    private static final long SMALL_BYTES_MAX = 1024 * 1024;
    /// The voters report at their heartbeats whether they are full.
    private static final long REPORTS_NANOS = Duration.ofMillis(300).toNanos();

    private final SpaceParts parts;
    private Need need = Need.NOTHING;
    /// The memory that the waiting write takes in the tables.
    private long neededBytes;
    /// When the tables last had pages that were about to be deleted.
    private long freedNanos;
    private long diskCheckedNanos;
    /// Whether an entry could not be appended, so that the next write must not wait for another one.
    private boolean hasFailed;
    /// Whether space has stayed short although pages were deleted. Deletes and expiry keep adding a few
    /// pages, for which no write should wait again.
    private boolean wasInVain;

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
                : areWorthWaiting(feeds) || areWorthWaiting(appliedFeeds());
        boolean isPossible = hasAny && !hasFailed;
        hasFailed = false;
        if (isPossible) need = isOverMaxmemory ? Need.LESS_DATA : Need.FEWER_ROWS;
        return isPossible;
    }

    private boolean areWorthWaiting(FeedStates feeds) {
        return feeds.backlogBytes() + feeds.deadBytes() > (wasInVain ? SMALL_BYTES_MAX : 0);
    }

    private FeedStates appliedFeeds() {
        return parts.machine().catalog().feeds();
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
        if (wasInVain && hasEnough()) wasInVain = false;
        if (appliedFeeds().deadBytes() > 0) freedNanos = parts.loop().nanoTime();
        if (need == Need.NOTHING) {
            if (!feeds.isEmpty()) giveUpExcess(end);
            return true;
        }
        long before = end.index();
        if (parts.storage().appliedIndex() < before) return false;
        boolean needsRows = need != Need.LESS_DATA;
        // All later writes wait too, so the other dead pages are left to later entries.
        if (needsRows && hasEnough()) {
            need = Need.NOTHING;
            return true;
        }
        if (needsRows && feeds.deadBytes() > 0) {
            end.remove(end.stamp(), List.of());
        } else if (needsRows && awaitsReports()) {
            return false;
        } else if (need != Need.DELETED_PAGES && feeds.backlogBytes() > 0) {
            giveUpLargest(end, feeds, "a write needs its space");
        } else {
            wasInVain = needsRows;
            need = Need.NOTHING;
            return true;
        }
        freedNanos = parts.loop().nanoTime();
        hasFailed = end.index() == before;
        need = hasFailed || !needsRows ? Need.NOTHING : Need.DELETED_PAGES;
        return need == Need.NOTHING;
    }

    private boolean hasEnough() {
        return parts.hasRoom() && parts.storage().roomBytes() >= neededBytes;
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
        if (bytes < SMALL_BYTES_MAX || nowNanos - diskCheckedNanos < DISK_CHECK_NANOS)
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
