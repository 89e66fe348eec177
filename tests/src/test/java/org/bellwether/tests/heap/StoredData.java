package org.bellwether.tests.heap;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.bellwether.api.Address;
import org.bellwether.testing.Await;

/// The large keys that the requests meet. Each type has a *wide* key with long elements, and a *long* key with many short ones.
/// The elements of a long key are the numbers from 0 on.
final class StoredData {
    /// The keys `page:0` and so on hold strings of 1 MB, and `sketch:0` and so on HyperLogLogs.
    static final int NUMBERED_KEYS = 8;

    private static final String WIDE = "w".repeat(100_000);
    private static final String PAGE = "p".repeat(1_000_000);
    private static final int WIDE_PER_REQUEST = 10;
    private static final int SHORT_PER_REQUEST = 2_000;
    /// A key is filled with about this many pipelines.
    private static final int PARTS = 20;
    private static final String BUSY = "TRYAGAIN|CLUSTERDOWN|UNKNOWN";
    /// A node needs time to free the space of deleted keys.
    private static final String BUSY_OR_FULL = BUSY + "|OOM";

    private final List<Key> keys = new ArrayList<>();
    private final Set<String> inUse = new HashSet<>();

    /// @param sizeCommand returns `size` while the key is whole
    private record Key(String name, String sizeCommand, int size, List<Fill> fills) {}

    /// @param request makes the request for each number below `count`
    private record Fill(int count, IntFunction<List<String>> request) {}

    /// @param wideMegabytes of each wide key
    /// @param longElements  of each long key
    StoredData(int wideMegabytes, int longElements) {
        int wide = wideMegabytes * WIDE_PER_REQUEST;
        add("hash:wide", "HLEN", wide, "HSET", i -> List.of("" + i, WIDE));
        add("hash:long", "HLEN", longElements, "HSET", i -> List.of("" + i, "" + i));
        add("list:wide", "LLEN", wide, "RPUSH", i -> List.of(i + WIDE));
        add("list:long", "LLEN", longElements, "RPUSH", i -> List.of("" + i));
        add("set:wide", "SCARD", wide, "SADD", i -> List.of(i + WIDE));
        add("set:long", "SCARD", longElements, "SADD", i -> List.of("" + i));
        // A sorted set stores each member twice.
        add("zset:wide", "ZCARD", wide / 2, "GEOADD", i -> List.of("1", "1", i + WIDE));
        add("zset:long", "ZCARD", longElements, "GEOADD",
                i -> List.of("1." + i, "1." + i % 997, "" + i));
        addStream("stream:wide", wide, WIDE);
        addStream("stream:long", longElements / 10, "v");
        addString("string:wide", "s".repeat(Math.min(wideMegabytes, 32) << 20));
        addString("string:long", "0123456789".repeat(600));
        for (int i = 0; i < NUMBERED_KEYS; i++) {
            addString("page:" + i, PAGE);
            var sketch = request("PFADD", "sketch:" + i, 0, 5_000, n -> List.of("" + n));
            keys.add(new Key("sketch:" + i, "EXISTS", 1, List.of(new Fill(1, _ -> sketch))));
        }
    }

    private void add(String key, String sizeCommand, int size, String command,
            IntFunction<List<String>> element) {
        int each = key.endsWith("wide") ? WIDE_PER_REQUEST : SHORT_PER_REQUEST;
        keys.add(new Key(key, sizeCommand, size, List.of(new Fill(Math.ceilDiv(size, each),
                i -> request(command, key, i * each, Math.min(size, (i + 1) * each), element)))));
    }

    private static List<String> request(String command, String key, int from, int to,
            IntFunction<List<String>> element) {
        var words = new ArrayList<>(List.of(command, key));
        IntStream.range(from, to).mapToObj(element).forEach(words::addAll);
        return words;
    }

    /// Half of the entries are pending in the group `group`.
    private void addStream(String key, int size, String value) {
        keys.add(new Key(key, "XLEN", size, List.of(
                new Fill(size, i -> List.of("XADD", key, (i + 1) + "-0", "field", value)),
                new Fill(1, _ -> List.of("XGROUP", "CREATE", key, "group", "0")),
                new Fill(size / 20, i -> List.of("XREADGROUP", "GROUP", "group", "" + i % 50,
                        "COUNT", "10", "STREAMS", key, ">")))));
    }

    private void addString(String key, String value) {
        keys.add(new Key(key, "STRLEN", value.length(),
                List.of(new Fill(1, _ -> List.of("SET", key, value)))));
    }

    void endUse() {
        inUse.clear();
    }

    /// Takes the named keys into use. Writes those that were not in use, if they are missing or have lost
    /// half of their size. If earlier requests have filled the node, all these keys go first.
    void restore(Address node, Predicate<String> isNamed) {
        if (tryRestore(node, isNamed, BUSY)) return;
        perform(node, keys.stream().map(key -> List.of("DEL", key.name)).toList(), BUSY_OR_FULL);
        endUse();
        assertTrue(tryRestore(node, isNamed, BUSY_OR_FULL));
    }

    /// @return false if the node is full
    private boolean tryRestore(Address node, Predicate<String> isNamed, String passingErrors) {
        for (var key : keys) {
            if (!isNamed.test(key.name) || !inUse.add(key.name) || isLarge(node, key)) continue;
            perform(node, List.of(List.of("DEL", key.name)), BUSY_OR_FULL);
            for (var fill : key.fills) {
                boolean isFull = IntStream.range(0, fill.count).mapToObj(fill.request)
                        .gather(Gatherers.windowFixed(Math.max(1, fill.count / PARTS)))
                        .flatMap(part -> perform(node, part, passingErrors).stream())
                        .anyMatch(line -> line.startsWith("-OOM "));
                if (isFull) return false;
            }
            assertTrue(isLarge(node, key), key.name + " is stored");
        }
        return true;
    }

    private static boolean isLarge(Address node, Key key) {
        var size = perform(node, List.of(List.of(key.sizeCommand, key.name)), BUSY_OR_FULL)
                .getFirst();
        return size.startsWith(":") && Long.parseLong(size.substring(1)) > key.size / 2;
    }

    /// Repeats the requests while they get one of these errors.
    private static List<String> perform(Address node, List<List<String>> requests,
            String passingErrors) {
        var replies = new ArrayList<String>();
        Await.until(() -> "replies other than " + replies, () -> {
            replies.clear();
            replies.addAll(DiscardingClient.exchange(node, requests));
            return !replies.isEmpty() && replies.stream()
                    .noneMatch(line -> line.matches("-(" + passingErrors + ") .*"));
        });
        return replies;
    }
}
