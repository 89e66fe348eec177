package org.bellwether.bench;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Expiry;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Step;
import org.bellwether.legacy.LegacyRules;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.redis.RedisCommands;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.storage.rocksdb.RocksConfig;
import org.bellwether.storage.rocksdb.RocksStorage;

/// Measures the processor time of the event loop's thread per command, on collections of 100, 10,000 and 1,000,000 elements.
/// The state machine runs by itself, without log and network; writes come in entries of 50.
public final class CollectionsBench {
    private static final List<Integer> SIZES = List.of(100, 10_000, 1_000_000);
    private static final int ENTRY_COMMANDS = 50;
    private static final int COMMANDS = 20_000;
    private static final String VALUE = "v".repeat(32);
    private static final Stamp NOW = new Stamp(1, 1);

    private final Storage storage;
    private final Machine machine;
    private final SplittableRandom random = new SplittableRandom(1);
    /// For each command, a cell for each storage and size.
    private final Map<String, List<String>> rows;

    private CollectionsBench(Storage storage, Map<String, List<String>> rows) {
        this.storage = storage;
        this.machine = new Machine(storage, RedisCommands.ALL, LegacyRules.ALL);
        this.rows = rows;
    }

    static void main(String[] args) {
        // Lets the JVM compile.
        measureBoth(10_000, Path.of(args[0], "warm-up"), new HashMap<>());
        var rows = new LinkedHashMap<String, List<String>>();
        for (int size : SIZES)
            measureBoth(size, Path.of(args[0], "size-" + size), rows);
        System.out.println(
                "| µs | 100: memory | RocksDB | 10,000: memory | RocksDB | 1,000,000: memory | RocksDB |");
        System.out.println("|---|---:|---:|---:|---:|---:|---:|");
        rows.forEach((name, cells) -> System.out
                .println("| " + name + " | " + String.join(" | ", cells) + " |"));
    }

    /// RocksDB gets the filled tables as it gets a snapshot, and 1 GiB of native memory.
    private static void measureBoth(int size, Path folder, Map<String, List<String>> rows) {
        var memory = new MemoryStorage();
        var inMemory = new CollectionsBench(memory, rows);
        inMemory.fill(size);
        try (var rocks = RocksStorage.open(folder, RocksConfig.DEFAULT.withCacheBytes(896L << 20));
                var restore = rocks.restore()) {
            try (var view = memory.view()) {
                view.scan(Bytes.EMPTY, (key, value) -> {
                    restore.put(key, value);
                    return true;
                });
            }
            restore.finish(memory.metadata(), Bytes.EMPTY);
            rocks.install(restore);
            inMemory.measureAll(size);
            new CollectionsBench(rocks, rows).measureAll(size);
        }
    }

    private void fill(int size) {
        machine.apply(1, Payload.upgrade(RulesVersion.NEWEST, NOW));
        perform(size, i -> call("HSET", "hash", "field:" + i, VALUE));
        perform(size, _ -> call("RPUSH", "list", VALUE));
        perform(size, i -> call("ZADD", "zset", "" + i, "member:" + i));
        perform(size, i -> call("XADD", "stream", (i + 1) + "-0", "field", VALUE));
    }

    private void measureAll(int size) {
        measure("HSET", _ -> call("HSET", "hash", "field:" + any(size), any(size)));
        measure("HGET", _ -> call("HGET", "hash", "field:" + any(size)));
        measure("LPUSH, RPOP", i -> i % 2 == 0
                ? call("LPUSH", "list", VALUE)
                : call("RPOP", "list"));
        measure("LINDEX", _ -> call("LINDEX", "list", any(size)));
        measure("ZADD", _ -> call("ZADD", "zset", any(size), "member:" + any(size)));
        measure("ZRANK", _ -> call("ZRANK", "zset", "member:" + any(size)));
        measure("ZRANGE of 10", _ -> {
            int first = random.nextInt(size - 9);
            return call("ZRANGE", "zset", "" + first, "" + (first + 9));
        });
        measure("XADD MAXLEN", _ -> call("XADD", "stream", "MAXLEN", "" + size, "*",
                "field", VALUE));
        var names = List.of(Bytes.utf8("hash"), Bytes.utf8("other"));
        measure("RENAME", i -> new Command.Rename(names.get(i % 2), names.get(1 - i % 2), true));
        measure("EXPIRE", i -> new Command.Expire(names.getFirst(), new Expiry.In(1_000_000 + i),
                Command.Expire.When.ALWAYS));
        var keys = List.of("hash", "list", "zset", "stream");
        record("DEL, an entry each", IntStream.range(0, keys.size())
                .mapToDouble(i -> perform(1, _ -> new Command.Delete(Bytes.utf8(keys.get(i)))))
                .average().orElseThrow());
    }

    private String any(int size) {
        return Integer.toString(random.nextInt(size));
    }

    private static Step call(String... words) {
        var call = RedisCommands.call(words);
        return call.signature().writes()
                ? new Command.DefinedCall(call)
                : new Read.DefinedQuery(call, 0, 0);
    }

    private void measure(String name, IntFunction<Step> steps) {
        perform(COMMANDS, steps);
        record(name, perform(COMMANDS, steps));
    }

    private void record(String name, double micros) {
        rows.computeIfAbsent(name, _ -> new ArrayList<>())
                .add(String.format(Locale.ROOT, "%.1f", micros));
    }

    /// Returns the microseconds per command.
    private double perform(int count, IntFunction<Step> steps) {
        var threads = ManagementFactory.getThreadMXBean();
        long nanos = 0;
        for (int from = 0; from < count; from += ENTRY_COMMANDS) {
            var batch = IntStream.range(from, Math.min(count, from + ENTRY_COMMANDS))
                    .mapToObj(steps)
                    .toList();
            var payload = Payload.of(NOW, batch.stream().filter(Command.class::isInstance)
                    .map(step -> CommandCodec.encode((Command) step)).toList());
            while (storage.isCongested())
                LockSupport.parkNanos(1_000_000);
            long begun = threads.getCurrentThreadCpuTime();
            if (batch.getFirst() instanceof Command) {
                machine.apply(storage.appliedIndex() + 1, payload).forEach(Outcome::orThrow);
            } else {
                batch.forEach(step -> machine.read((Read.Plain) step).orThrow());
            }
            nanos += threads.getCurrentThreadCpuTime() - begun;
        }
        return nanos / 1_000.0 / count;
    }
}
