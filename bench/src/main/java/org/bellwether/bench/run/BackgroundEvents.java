package org.bellwether.bench.run;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Counts what a server does in the background, by changes that can be seen from outside. Events of
/// one kind between two calls of [#sample] count as one.
final class BackgroundEvents {
    private final Map<String, Sign> signs = new TreeMap<>();
    private final Map<String, Set<String>> lastSeen = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    private interface Sign {
        /// Returns texts, of which each event removes at least one.
        Set<String> read() throws IOException;
    }

    private BackgroundEvents(RedisLine server) {
        signs.put("backups", () -> Set.of(server.call(List.of("LASTSAVE"))));
    }

    static BackgroundEvents ofRedis(RedisLine server) {
        var events = new BackgroundEvents(server);
        events.signs.put("AOF rewrites", () -> server.call(List.of("INFO", "persistence")).lines()
                .filter(line -> line.startsWith("aof_base_size:")).collect(Collectors.toSet()));
        return events;
    }

    /// A node deletes log segments only after a snapshot, and RocksDB deletes the files that it has
    /// compacted.
    static BackgroundEvents ofNode(RedisLine server, Path dir) {
        var events = new BackgroundEvents(server);
        events.signs.put("snapshots with log compaction", files(dir.resolve("log"), "log-[0-9]+"));
        events.signs.put("RocksDB compactions", files(dir.resolve("tables"), ".*\\.sst"));
        return events;
    }

    private static Sign files(Path dir, String pattern) {
        var matches = Pattern.compile(pattern).asMatchPredicate();
        return () -> namesIn(dir.toFile()).filter(matches).collect(Collectors.toSet());
    }

    /// `Files.walk` would fail if a file is deleted meanwhile.
    private static Stream<String> namesIn(File file) {
        var children = file.listFiles();
        return children == null
                ? Stream.of(file.getName())
                : Stream.of(children).flatMap(BackgroundEvents::namesIn);
    }

    void sample() throws IOException {
        for (var sign : signs.entrySet()) {
            var now = sign.getValue().read();
            var before = lastSeen.put(sign.getKey(), now);
            boolean happened = before != null && !now.containsAll(before);
            counts.merge(sign.getKey(), happened ? 1 : 0, Integer::sum);
        }
    }

    boolean hasSeenEachKind() {
        return !counts.containsValue(0);
    }

    @Override
    public String toString() {
        return counts.entrySet().stream().map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining(", "));
    }
}
