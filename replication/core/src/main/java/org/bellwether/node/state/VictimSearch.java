package org.bellwether.node.state;

import java.util.Deque;
import java.util.ArrayDeque;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.bellwether.api.Limits;
import org.bellwether.api.Setting;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.keyspace.KeyWalk;
import org.bellwether.machine.keyspace.StoredKey;
import org.bellwether.node.loop.Loop;
import org.bellwether.storage.RowReader;
import org.jspecify.annotations.Nullable;

/// Finds the keys that a leader evicts next, by walking through those that may be evicted (ADR 23).
///
/// Neighbouring keys are often alike, so the worst of each slice would be a poor choice. Instead,
/// each pass keeps a random sample of the keys that stay. The next pass ranks that sample, and takes
/// the keys that rank below a share of it. The first pass only takes the sample.
final class VictimSearch {
    private static final int SAMPLE_KEYS = 512;
    /// An open view keeps all rows that have changed since.
    private static final long VIEW_NANOS = Duration.ofSeconds(10).toNanos();
    /// After a pass that has found no key, or has failed.
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    /// A count of uses outranks any revision.
    private static final int COUNT_SHIFT = 48;

    private final EvictionRule rule;
    private final Parts parts;
    private final Deque<StoredKey> found = new ArrayDeque<>();
    private List<StoredKey> sample = List.of();
    /// Null between two passes.
    private @Nullable Pass pass;
    private @Nullable KeyView view;
    private long openedNanos;
    private long resumeNanos;
    private long passes;
    /// The highest rank that the last pass chooses.
    private long foundRankMax;
    /// Of the last whole pass: the stored bytes at its start, and the size of the keys that may go.
    private long storedBytes;
    private long evictableBytes;
    private boolean isReading;
    private boolean isClosed;

    record Parts(Supplier<KeyView> views, RowReader tables, RecentUses uses,
            BackgroundThread background, Loop loop) {}

    private static final class Pass {
        final KeyWalk walk;
        final long storedBytes;
        final List<StoredKey> sample = new ArrayList<>();
        long keptKeys;
        long bytes;

        Pass(KeyWalk walk, long storedBytes) {
            this.walk = walk;
            this.storedBytes = storedBytes;
        }
    }

    VictimSearch(EvictionRule rule, Parts parts) {
        this.rule = rule;
        this.parts = parts;
        this.resumeNanos = parts.loop.nanoTime();
    }

    /// Returns the size of the keys that must stay, as far as it is known. Keys that were written
    /// after the last whole pass may be of either kind, and do not count. The size of a collection is
    /// an estimate, so those that may go count twice.
    long protectedBytes(long storedNow) {
        return Math.min(storedBytes, storedNow) - 2 * evictableBytes;
    }

    /// Returns the chosen keys. The caller removes those that it evicts.
    Deque<StoredKey> found() {
        return found;
    }

    /// Drops the chosen keys at the front that were used after they were found.
    void dropUsed(long bytes) {
        var kept = new ArrayList<StoredKey>();
        for (long sum = 0; sum < bytes && !found.isEmpty()
                && kept.size() < Limits.EVICTED_KEYS_MAX;) {
            var key = found.removeFirst();
            if (rank(key) > foundRankMax) continue;
            kept.add(key);
            sum += key.size().bytes();
        }
        kept.reversed().forEach(found::addFirst);
    }

    /// Looks for more keys, unless enough are found.
    void proceed(long storedNow) {
        long now = parts.loop.nanoTime();
        if (isReading || isClosed || now - resumeNanos < 0) return;
        closeOldView();
        if (pass == null ? !found.isEmpty() : found.size() >= 2 * Limits.EVICTED_KEYS_MAX) return;
        if (pass == null) pass = newPass(storedNow);
        if (view == null) {
            view = parts.views.get();
            openedNanos = now;
        }
        var current = pass;
        var source = view;
        isReading = true;
        parts.background.run(() -> current.walk.next(source), keys -> onSlice(current, keys), _ -> {
            isReading = false;
            endPass();
            resumeNanos = parts.loop.nanoTime() + PAUSE_NANOS;
        });
    }

    private Pass newPass(long storedNow) {
        passes++;
        var ranks = sample.stream().mapToLong(this::rank).sorted().toArray();
        int samples = (int) rule.settings().number(Setting.MAXMEMORY_SAMPLES);
        // These keys have the same mean rank as the lowest of that many samples, which Redis takes.
        foundRankMax = ranks.length == 0
                ? Long.MIN_VALUE
                : ranks[2 * (ranks.length - 1) / (samples + 1)];
        return new Pass(new KeyWalk(rule.prefixes()), storedNow);
    }

    private void onSlice(Pass current, List<StoredKey> keys) {
        isReading = false;
        if (isClosed) return;
        var chosen = new ArrayList<StoredKey>();
        for (var key : keys) {
            if (!rule.allows(key)) continue;
            current.bytes += key.size().bytes();
            boolean isChosen = rank(key) <= foundRankMax;
            if (isChosen) chosen.add(key);
            // New keys have few uses, so the chosen ones stand for those that will replace them.
            if (!isChosen || rule.order() == EvictionRule.Order.LFU) keep(current, key);
        }
        chosen.sort(Comparator.comparingLong(this::rank));
        found.addAll(chosen);
        if (current.walk.isAtEnd()) {
            sample = current.sample;
            storedBytes = current.storedBytes;
            evictableBytes = current.bytes;
            endPass();
            if (current.bytes == 0) resumeNanos = parts.loop.nanoTime() + PAUSE_NANOS;
        } else {
            proceed(current.storedBytes);
        }
    }

    /// Gives each key the same chance to be in the sample (Vitter's algorithm R).
    private void keep(Pass current, StoredKey key) {
        long place = Math.unsignedMultiplyHigh(
                RecentUses.mix(passes << Integer.SIZE ^ current.keptKeys), ++current.keptKeys);
        if (current.sample.size() < SAMPLE_KEYS)
            current.sample.add(key);
        else if (place < SAMPLE_KEYS) current.sample.set((int) place, key);
    }

    /// Keys of a low rank go first.
    private long rank(StoredKey key) {
        int hash = RecentUses.hash(key.size().database(), key.size().key());
        long now = parts.tables.revision().number();
        long modified = key.modified().number();
        return switch (Objects.requireNonNull(rule.order())) {
            case LRU -> Math.max(modified, parts.uses.lastUse(hash, now));
            case LFU -> (parts.uses.count(hash, now) << COUNT_SHIFT)
                    + Math.max(modified, parts.uses.lastUse(hash, now));
            case LRM -> modified;
            case TTL -> parts.tables.metadata().stamp().expiryOf(key.deadline());
            case RANDOM -> RecentUses.mix(passes << Integer.SIZE ^ hash) >>> 1;
        };
    }

    private void endPass() {
        pass = null;
        closeView();
    }

    void closeOldView() {
        if (!isReading && parts.loop.nanoTime() - openedNanos > VIEW_NANOS) closeView();
    }

    private void closeView() {
        if (view != null) view.close();
        view = null;
    }

    void close() {
        isClosed = true;
        closeView();
    }
}
