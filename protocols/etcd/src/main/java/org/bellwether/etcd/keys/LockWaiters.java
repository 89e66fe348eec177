package org.bellwether.etcd.keys;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Consistency;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;

/// The calls of this node that wait for one lock or election.
///
/// They share one scan for the oldest keys of the prefix, and one watch that removes keys from that
/// list. A new key is younger than all of them, so the next scan is due only when the list is empty.
/// The list may be stale, which only delays a turn: a deleted key never returns with its old age.
final class LockWaiters {
    static final Duration WAIT = Duration.ofSeconds(5);
    static final Duration RETRY = Duration.ofMillis(100);
    private static final int OLDEST_BYTES_MAX = 128 * 1024;

    private final EtcdNode node;
    private final KeyRange range;
    private final Runnable onEmpty;
    private final NavigableSet<WaitingLock> waiters = new TreeSet<>(
            Comparator.comparing(WaitingLock::created).thenComparingLong(WaitingLock::number));
    private NavigableSet<LockKey> oldest = new TreeSet<>();
    private long added;

    /// A key of the queue, ordered by its age.
    record LockKey(Revision created, Bytes key) implements Comparable<LockKey> {
        static LockKey of(Item item) {
            return new LockKey(item.value().created(), item.key());
        }

        int bytes() {
            return key.length() + Limits.ITEM_OVERHEAD_BYTES;
        }

        @Override
        public int compareTo(LockKey other) {
            int byAge = created.compareTo(other.created);
            return byAge != 0 ? byAge : key.compareTo(other.key);
        }
    }

    private record WaitingLock(Revision created, long number, Rpc rpc, Runnable onTurn) {}

    /// @param onEmpty runs when the last call has left. No call may be added after that
    LockWaiters(EtcdNode node, KeyRange range, Runnable onEmpty) {
        this.node = node;
        this.range = range;
        this.onEmpty = onEmpty;
    }

    /// @param onTurn runs when no older key is left. The call's own key may be gone too
    void add(Rpc rpc, Revision created, Runnable onTurn) {
        var waiter = new WaitingLock(created, ++added, rpc, onTurn);
        waiters.add(waiter);
        rpc.onEnd(() -> remove(waiter));
        if (added == 1)
            scan();
        else if (!oldest.isEmpty()) wakeThrough(oldest.getFirst().created);
    }

    private void remove(WaitingLock waiter) {
        if (waiters.remove(waiter) && waiters.isEmpty()) onEmpty.run();
    }

    private void wakeThrough(Revision created) {
        while (!waiters.isEmpty() && waiters.getFirst().created.compareTo(created) <= 0) {
            var first = waiters.getFirst();
            remove(first);
            first.rpc.guard(first.onTurn);
        }
    }

    private void scan() {
        readPage(range, first -> new OldestKeys(first.at()).add(first));
    }

    private void readPage(KeyRange part, Consumer<Outcome.Applied> done) {
        read(new RangeRead(part, null, Limits.LISTING_KEYS_MAX, RangeRead.Shows.KEYS, false, null),
                node.local(), done);
    }

    /// Collects the oldest keys of one revision. Later pages may lack some, which are gone for good.
    private final class OldestKeys {
        private final Revision at;
        private final NavigableSet<LockKey> found = new TreeSet<>();
        private LockKey firstLeftOut;
        private int bytes;

        OldestKeys(Revision at) {
            this.at = at;
            this.firstLeftOut = new LockKey(new Revision(at.number() + 1), Bytes.EMPTY);
        }

        void add(Outcome.Applied read) {
            var page = (Result.Range) read.result();
            for (var item : page.items()) {
                var key = LockKey.of(item);
                if (key.compareTo(firstLeftOut) < 0 && found.add(key)) bytes += key.bytes();
                while (bytes > OLDEST_BYTES_MAX) {
                    firstLeftOut = found.removeLast();
                    bytes -= firstLeftOut.bytes();
                }
            }
            var rest = page.rest();
            if (rest != null) {
                readPage(rest, this::add);
                return;
            }
            oldest = found;
            if (found.isEmpty()) wakeThrough(at);
            follow(HistoryPosition.after(at));
        }
    }

    private void follow(HistoryPosition after) {
        if (oldest.isEmpty()) {
            scan();
            return;
        }
        wakeThrough(oldest.getFirst().created);
        read(new ChangesRead(range, after), Consistency.LOCAL, read -> {
            var changes = (Result.Changes) read.result();
            for (var event : changes.events()) {
                var before = event.before();
                var now = event.after();
                if (before != null && (now == null || !LockKey.of(now).equals(LockKey.of(before))))
                    oldest.remove(LockKey.of(before));
            }
            follow(changes.through());
        });
    }

    private void read(Read read, Consistency consistency, Consumer<Outcome.Applied> done) {
        if (waiters.isEmpty()) return;
        node.store().read(read, consistency, WAIT, outcome -> {
            if (waiters.isEmpty()) return;
            var loop = waiters.getFirst().rpc.loop();
            // Reads that are answered at once must neither fill the stack nor keep the loop.
            if (outcome instanceof Outcome.Applied applied) {
                var _ = loop.schedule(() -> done.accept(applied), 0, TimeUnit.MILLISECONDS);
            } else if (outcome.isSafeToRetry()
                    || outcome instanceof Outcome.Refused(Refusal.Compacted _)) {
                var _ = loop.schedule(this::scan, RETRY.toMillis(), TimeUnit.MILLISECONDS);
            } else {
                List.copyOf(waiters).forEach(waiter -> waiter.rpc.fail(EtcdTerms.errorOf(outcome)));
            }
        });
    }
}
