package org.bellwether.api;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads the keys of a [KeyMirror], and applies their changes, on the thread of its watch.
///
/// Each read of changes is linearizable. One that reaches the node's newest revision therefore proves
/// that the mirror has every write from before its start, even if it finds no change.
final class MirrorUpdater implements KeyWatch.Source {
    /// An idle read takes this long, and the mirror is up to two of them old.
    private static final Duration WAIT_MIN = Duration.ofMillis(450);
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);
    private static final Duration REFUSED_PAUSE = Duration.ofSeconds(1);

    private final BlockingCalls calls;
    private final KeyRange range;
    private final Consumer<? super SortedMap<String, String>> listener;
    /// The changes of a revision whose end has not arrived.
    private final Deque<WatchEvent> partial = new ArrayDeque<>();
    /// The last change of each key in the complete revisions that are not shown yet.
    private final Map<Bytes, WatchEvent> unshown = new HashMap<>();
    /// It is also the timeout of the read, so it grows if the cluster needs longer for a quorum.
    private Duration wait = WAIT_MIN;
    private boolean hasLostChanges;
    private volatile State state;

    /// @param confirmedNanos the keys have every write that was acknowledged before this time
    record State(SortedMap<String, String> keys, Revision revision, long confirmedNanos) {}

    /// Waits for the first keys.
    MirrorUpdater(KeyValueClient client, KeyRange range,
            Consumer<? super SortedMap<String, String>> listener) {
        this.calls = new BlockingCalls(client.with(Consistency.LINEARIZABLE, client.timeout()));
        this.range = range;
        this.listener = listener;
        this.state = load(calls, range);
    }

    KeyWatch start() {
        notifyListener();
        return KeyWatch.start(this, HistoryPosition.after(state.revision));
    }

    State state() {
        return state;
    }

    private static State load(BlockingCalls calls, KeyRange range) {
        // This begins the history, or says why the cluster keeps none.
        calls.read(new ChangesRead(range, null), Consistency.LINEARIZABLE).orThrow();
        for (long firstNanos = System.nanoTime();;) {
            long beganNanos = System.nanoTime();
            try {
                var listing = new ItemListing(calls, range, true);
                var keys = new TreeMap<String, String>();
                listing.forEach(item -> set(keys, item.key(), item));
                return new State(Collections.unmodifiableSortedMap(keys), listing.revision(),
                        beganNanos);
            } catch (OutcomeException failed) {
                var taken = Duration.ofNanos(System.nanoTime() - firstNanos);
                if (!isLoss(failed.outcome()) || taken.compareTo(calls.client().timeout()) >= 0)
                    throw failed;
            }
        }
    }

    private static boolean isLoss(Outcome outcome) {
        return outcome instanceof Outcome.Refused(var why)
                && (why instanceof Refusal.Compacted || why instanceof Refusal.NotYet);
    }

    /// @param item with its whole value if it is a string; null if the key is absent
    private static void set(SortedMap<String, String> keys, Bytes key, @Nullable Item item) {
        var name = StrictUtf8.decodeOrNull(key);
        if (name == null) return;
        var value = item == null || !item.isString()
                ? null
                : StrictUtf8.decodeOrNull(item.value().value());
        if (value == null)
            keys.remove(name);
        else
            keys.put(name, value);
    }

    @Override
    public void readNext(KeyWatch watch) throws InterruptedException {
        try {
            if (hasLostChanges)
                reload(watch);
            else
                readChanges(watch);
            wait = WAIT_MIN;
        } catch (OutcomeException failed) {
            boolean isLoss = isLoss(failed.outcome());
            hasLostChanges |= isLoss;
            wait = Collections.min(List.of(WAIT_MAX, wait.multipliedBy(2)));
            Thread.sleep(
                    isLoss || failed.outcome().isSafeToRetry() ? KeyWatch.RETRY : REFUSED_PAUSE);
        }
    }

    private void reload(KeyWatch watch) {
        var loaded = load(calls, range);
        partial.clear();
        unshown.clear();
        hasLostChanges = false;
        watch.moveTo(HistoryPosition.after(loaded.revision));
        show(watch, loaded);
    }

    private void readChanges(KeyWatch watch) {
        long beganNanos = System.nanoTime();
        var read = new ChangesRead(range, watch.position());
        var reply = BlockingCalls
                .await(() -> calls.client().read(read, Consistency.LINEARIZABLE, wait)).orThrow();
        // Only a cluster that has replaced the earlier one can have an older revision.
        if (reply.at().compareTo(watch.position().revision()) < 0)
            throw new OutcomeException(new Outcome.Refused(new Refusal.NotYet(reply.at())));
        var changes = (Result.Changes) reply.result();
        var through = changes.through();
        var complete = through.index() == HistoryPosition.LAST
                ? through.revision()
                : new Revision(through.revision().number() - 1);
        partial.addAll(changes.events());
        watch.moveTo(through);
        while (!partial.isEmpty() && partial.getFirst().revision().compareTo(complete) <= 0) {
            var event = partial.removeFirst();
            unshown.put(event.key(), event);
        }
        var keys = withUnshown();
        if (keys == null) return;
        unshown.clear();
        show(watch, new State(keys, complete,
                complete.compareTo(reply.at()) >= 0 ? beganNanos : state.confirmedNanos));
    }

    /// Returns null if a large value is replaced already. A later change then brings its successor.
    private @Nullable SortedMap<String, String> withUnshown() {
        if (unshown.isEmpty()) return state.keys;
        var keys = new TreeMap<>(state.keys);
        for (var event : unshown.values()) {
            var item = event.after();
            if (item != null && item.isString()) {
                item = calls.whole(item, event.revision());
                if (item == null) return null;
            }
            set(keys, event.key(), item);
        }
        return Collections.unmodifiableSortedMap(keys);
    }

    private void show(KeyWatch watch, State next) {
        if (watch.hasEnded()) return;
        boolean hasChanged = !next.keys.equals(state.keys);
        state = next;
        if (hasChanged) notifyListener();
    }

    /// A value that the listener rejects must not keep later ones from it.
    private void notifyListener() {
        try {
            listener.accept(state.keys);
        } catch (RuntimeException failed) {
            var thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failed);
        }
    }
}
