package org.bellwether.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.bellwether.api.BlockingClient;
import org.bellwether.api.Consistency;
import org.bellwether.api.FeedListener;
import org.bellwether.api.KeyWatch;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;
import org.bellwether.testing.Await;
import org.bellwether.tests.soak.SoakApplication;

/// Counters that both clients increment. The sums of each must be 1, 2, 3 and so on without a gap or
/// a repeat, for the callers, for a watch of each client, and for a feed. A local read must show at
/// least the highest sum that its client has written or read.
final class BankCounters implements SoakApplication {
    static final String PREFIX = "bank/counter/";
    static final String FEED = "counters";
    private static final List<String> KEYS = List.of(PREFIX + "a", PREFIX + "b");

    private final BankLoad load;
    private final Map<String, Set<Long>> sums = new HashMap<>();
    private final List<ChangeReader> readers = new ArrayList<>();

    /// Gets the changes of a watch or a feed. A failed check ends that.
    private static final class ChangeReader implements FeedListener {
        private final Map<String, Long> last = new ConcurrentHashMap<>();
        private final KeyWatch watch;

        ChangeReader(Function<ChangeReader, KeyWatch> start) {
            this.watch = start.apply(this);
        }

        void accept(WatchEvent event) {
            assertEquals(last.merge(event.keyText(), 1L, Long::sum).toString(),
                    Objects.requireNonNull(event.after()).text(), "the next change");
        }

        @Override
        public void changed(List<WatchEvent> changes) {
            changes.forEach(this::accept);
        }

        @Override
        public void resync(Revision since) {
            throw new AssertionError("the feed has lost changes before " + since);
        }

        void awaitSum(String key, long sum) {
            Await.until("the change of " + key + " to " + sum, () -> {
                watch.ended().getNow(null);
                return last.getOrDefault(key, 0L) >= sum;
            });
        }
    }

    BankCounters(BankLoad load) {
        this.load = load;
        KEYS.forEach(key -> sums.put(key, ConcurrentHashMap.newKeySet()));
    }

    @Override
    public void start() {
        readers.add(new ChangeReader(it -> load.own(load.anyStore().consume(FEED, it))));
        for (var store : load.stores())
            readers.add(new ChangeReader(it -> load.own(store.watch(PREFIX, it::accept))));
        for (int client = 0; client < load.stores().size(); client++) {
            var store = load.stores().get(client);
            var local = load.clients().get(client).with(Consistency.LOCAL, BankCluster.TIMEOUT)
                    .blocking();
            var seen = new ConcurrentHashMap<String, Long>();
            load.repeat("add", client, 12, random -> add(store, anyKey(random), seen));
            load.repeat("local", client, 2, random -> readLocally(local, anyKey(random), seen));
            load.repeat("own", client, 2, random -> {
                var key = anyKey(random);
                add(store, key, seen);
                readLocally(local, key, seen);
            });
        }
        load.repeat("changes", 0, 1, random -> awaitChanges(anyKey(random)));
    }

    private static String anyKey(Random random) {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    private Set<Long> sumsOf(String key) {
        return Objects.requireNonNull(sums.get(key));
    }

    private void add(BlockingClient store, String key, Map<String, Long> seen) {
        long sum = store.add(key, 1);
        assertTrue(sumsOf(key).add(sum), () -> "two calls got " + sum + " for " + key);
        seen.merge(key, sum, Math::max);
    }

    private static long read(BlockingClient store, String key) {
        return Long.parseLong(store.get(key).orElse("0"));
    }

    private static void readLocally(BlockingClient local, String key, Map<String, Long> seen) {
        long before = seen.getOrDefault(key, 0L);
        long found = read(local, key);
        assertTrue(found >= before, () -> key + " went back from " + before + " to " + found);
        seen.merge(key, found, Math::max);
    }

    private void awaitChanges(String key) {
        long sum = read(load.anyStore(), key);
        readers.forEach(reader -> reader.awaitSum(key, sum));
    }

    @Override
    public void finish() {
        for (var key : KEYS) {
            var got = sumsOf(key);
            assertEquals(got.size(), read(load.anyStore(), key), "the calls and the sum of " + key);
            assertEquals(List.of(), LongStream.rangeClosed(1, got.size())
                    .filter(sum -> !got.contains(sum)).boxed().toList(), "gaps in " + key);
            awaitChanges(key);
        }
        readers.forEach(reader -> reader.watch.close());
    }
}
