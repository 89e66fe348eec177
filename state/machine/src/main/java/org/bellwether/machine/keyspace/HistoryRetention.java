package org.bellwether.machine.keyspace;

import java.util.TreeMap;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.storage.Stamp;

/// Decides which pages of the histories go, by their age, their size and the last compaction.
public final class HistoryRetention {
    /// All histories together may have so many times the size of one.
    private static final int TOTAL_FACTOR = 4;
    /// Requests for all keys renew their history so often.
    private static final long RENEWAL_MILLIS = 150_000;
    /// A request after this time confirms a route on trial. An operator's look is over by then.
    private static final long TRIAL_MILLIS = 15 * 60_000;
    /// A smaller history costs too little to end it.
    private static final long TRIAL_BYTES = 1024 * 1024;
    /// Changes wait so long for the next compaction, which is enough for a daily one.
    private static final long HOLD_MILLIS = 25 * 3_600_000;
    private static final long NO_COMPACTION = CompactionMark.NONE.heldFrom();

    private final Histories histories;
    private final Settings settings;
    private final long nowMillis;
    private final long ageMillisMax;
    private final long bytesMax;
    private final CompactionMark compaction;
    /// Changes from this revision on wait for a client's compaction.
    private final long heldFrom;

    public HistoryRetention(Catalog catalog, Stamp now) {
        this(catalog.histories(), catalog.settings(), now);
    }

    HistoryRetention(Histories histories, Settings settings, Stamp now) {
        this.histories = histories;
        this.settings = settings;
        this.nowMillis = now.elapsedMillis();
        this.ageMillisMax = 1_000 * settings.number(Setting.HISTORY_SECONDS);
        this.bytesMax = shareOf(histories, settings.number(Setting.HISTORY_SIZE));
        this.compaction = histories.areSeparate()
                ? histories.compaction().updated(settings, nowMillis)
                : CompactionMark.NONE;
        this.heldFrom = nowMillis - compaction.millis() < HOLD_MILLIS
                ? compaction.heldFrom()
                : NO_COMPACTION;
    }

    /// Returns the size to which the largest histories must shrink for all to fit.
    private static long shareOf(Histories histories, long eachMax) {
        if (histories.bytes() / (TOTAL_FACTOR - 1) < eachMax) return eachMax;
        var sizes = histories.extents().values().stream().mapToLong(HistoryExtent::bytes).sorted()
                .toArray();
        long left = TOTAL_FACTOR * eachMax;
        int fitting = 0;
        while (fitting < sizes.length - 1 && sizes[fitting] <= left / (sizes.length - fitting))
            left -= sizes[fitting++];
        return Math.min(eachMax, left / (sizes.length - fitting));
    }

    /// Returns the size that one history may have now.
    public long bytesMax() {
        return bytesMax;
    }

    /// Whether an entry without commands would remove something.
    public boolean isDue() {
        return hasLapsed() || histories.extents().entrySet().stream()
                .anyMatch(each -> hasEnded(each.getKey()) || isDue(each.getKey(), each.getValue()));
    }

    /// Whether the first page may have to go.
    private boolean isDue(int history, HistoryExtent extent) {
        return extent.hasPages() && (extent.bytes() > bytesMax || hasEnded(history)
                || nowMillis - extent.firstMillis() >= ageMillisMax
                        && extent.firstRevision().number() < heldFrom);
    }

    private boolean hasEnded(int history) {
        return histories.areSeparate() && !histories.routes().leadTo(history);
    }

    /// Whether a request for all keys must renew their history.
    boolean isRenewalDue() {
        return isUnusedFor(RENEWAL_MILLIS);
    }

    /// Whether the history of all keys ends, because it records queues and caches for no reader.
    boolean hasLapsed() {
        return isUnusedFor(RENEWAL_MILLIS + Math.max(RENEWAL_MILLIS, ageMillisMax));
    }

    /// Whether a request must confirm a route.
    static boolean isTrialOver(HistoryRoutes.Route route, long atMillis) {
        return route.isOnTrial() && atMillis - route.trialMillis() >= TRIAL_MILLIS;
    }

    /// Whether a route records many changes for no reader.
    boolean hasFailedTrial(HistoryRoutes.Route route) {
        return isTrialOver(route, nowMillis - Math.max(RENEWAL_MILLIS, ageMillisMax))
                && histories.extent(route.history()).bytes() > TRIAL_BYTES;
    }

    private boolean isUnusedFor(long millis) {
        return histories.areSeparate() && nowMillis - histories.renewedMillis() >= millis
                && !settings.get(Setting.HISTORY).equals("on") && histories.has(KeySelector.ALL);
    }

    /// Deletes pages that are due, and returns what is left.
    ///
    /// @param workBytes it stops after so many
    Histories trim(ChangedKeyspace keyspace, long workBytes) {
        var extents = new TreeMap<>(histories.extents());
        long left = workBytes;
        for (var each : extents.entrySet()) {
            var trimmed = trim(keyspace, each.getKey(), left);
            left -= each.getValue().bytes() - trimmed.bytes();
            each.setValue(trimmed);
        }
        extents.entrySet().removeIf(each -> hasEnded(each.getKey()) && !each.getValue().hasPages());
        return histories.withCompaction(compaction).withExtents(extents);
    }

    private HistoryExtent trim(ChangedKeyspace keyspace, int history, long workBytes) {
        var extent = histories.extent(history);
        long bytesMin = extent.bytes() - workBytes;
        while (extent.bytes() > bytesMin && isDue(history, extent)) {
            var page = HistoryPage.read(keyspace, history, extent.firstPage());
            var last = page.last().revision();
            if (last.compareTo(extent.goneThrough()) > 0) {
                var dated = extent.withFirstMillis(page.millis());
                if (heldFrom != NO_COMPACTION) dated = dated.withFirstRevision(last);
                if (!isDue(history, dated)) return dated;
                var ageless = extent.withFirstMillis(HistoryExtent.AGELESS);
                if (!isDue(history, ageless) && page.millis() == HistoryPage
                        .read(keyspace, history, extent.nextPage() - 1).millis())
                    return ageless;
            }
            keyspace.rows().put(RowKeys.ofHistoryPage(history, extent.firstPage()), null);
            extent = extent.withoutFirstPage(HistoryPage.ROW_BYTES + page.content().length(), last);
        }
        return extent;
    }
}
