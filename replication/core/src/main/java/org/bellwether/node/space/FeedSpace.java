package org.bellwether.node.space;

import java.time.Duration;
import java.util.List;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.history.FeedStates;
import org.bellwether.node.eviction.LogEnd;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives up the backlogs of feeds, the largest first, so that no write is refused for their sake. It
/// lives for one term.
///
/// A write that lacks space waits until enough of one backlog is gone, and then runs again. Two limits
/// act earlier. A disk frees the space of deleted rows only after a compaction, so backlogs may not
/// exceed its free space. And they may take only half of `maxmemory` from keys that are evicted for them.
public final class FeedSpace {
    private static final Logger log = LoggerFactory.getLogger(FeedSpace.class);
    private static final long DISK_CHECK_NANOS = Duration.ofMillis(250).toNanos();
    /// Smaller backlogs are not worth a look at the disk.
    private static final long DISK_CHECK_BYTES_MIN = 1024 * 1024;

    private final SpaceParts parts;
    private Need need = Need.NOTHING;
    /// The memory that the waiting write takes in the tables.
    private long neededBytes;
    private long lastEntryIndex;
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
    }

    /// Asks for space for the entry's last write, which would be refused. Returns false if no feed has any.
    boolean request(OpenEntry entry, boolean isOverMaxmemory) {
        var feeds = entry.feedsBefore();
        neededBytes = entry.rowBytes() + entry.bytes();
        boolean hasAny = isOverMaxmemory ? feeds.backlogBytes() > 0 : feeds.hasPages();
        boolean isPossible = hasAny && !hasFailed;
        hasFailed = false;
        if (isPossible) need = isOverMaxmemory ? Need.LESS_DATA : Need.FEWER_ROWS;
        return isPossible;
    }

    /// Whether a write waits for [#makeRoom].
    public boolean isRequested() {
        return need != Need.NOTHING;
    }

    /// Appends at most one entry, and returns whether writes may follow.
    ///
    /// @param end must be open
    public boolean makeRoom(LogEnd end) {
        var feeds = end.layers().catalog().feeds();
        if (need == Need.NOTHING) {
            var reason = feeds.isEmpty() ? null : whyTooLarge(feeds.backlogBytes());
            if (reason != null) giveUpLargest(end, feeds, reason);
            return true;
        }
        if (parts.storage().appliedIndex() < lastEntryIndex) return false;
        long before = end.index();
        // All later writes wait too, so the other dead pages are left to later entries.
        boolean hasEnough = need == Need.DELETED_PAGES && parts.hasRoom()
                && parts.storage().roomBytes() >= neededBytes;
        if (need != Need.LESS_DATA && feeds.deadBytes() > 0 && !hasEnough) {
            end.remove(end.stamp(), List.of());
        } else if (need != Need.DELETED_PAGES && feeds.backlogBytes() > 0) {
            giveUpLargest(end, feeds, "a write needs its space");
        } else {
            need = Need.NOTHING;
            return true;
        }
        lastEntryIndex = end.index();
        hasFailed = lastEntryIndex == before;
        need = hasFailed || need == Need.LESS_DATA ? Need.NOTHING : Need.DELETED_PAGES;
        return need == Need.NOTHING;
    }

    /// Returns null if backlogs of this size may stay.
    private @Nullable String whyTooLarge(long bytes) {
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
