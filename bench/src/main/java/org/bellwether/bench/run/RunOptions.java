package org.bellwether.bench.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options of `bench/run`.
///
/// @param home    the checkout that is measured
/// @param against another checkout, whose nodes take turns too
/// @param turn    for how long one system gets one load
/// @param keys    in the parts with much data
/// @param dir     for the data of all servers, on the disk to be measured
/// @param out     gets the page and the charts
record RunOptions(Path home, @Nullable Path against, Set<Part> parts, int rounds, Duration turn,
        int keys, Path dir, Path out) {
    static final String USAGE = """
            bench/run [--against CHECKOUT] [--only redis,http,grpc,watch,size,import,distance,failover,start]
                      [--rounds 3] [--seconds 2] [--keys 10000000] [--dir DIR] [--out DIR]

            Builds this checkout and measures it beside the peers on the PATH, in about half an hour. A whole
            run writes bench/RESULTS.md and its charts; a run with --only writes to bench/target.
            It needs Linux, redis-server and redis-benchmark. Optional: valkey-server, kvrocks, etcd,
            wrk, and node with npm for BullMQ.""";

    enum Part {
        START, DISTANCE, FAILOVER, HTTP, GRPC, WATCH, REDIS, SIZE, IMPORT
    }

    /// @throws IllegalArgumentException with a message for the user
    static RunOptions parse(Path home, List<String> arguments) {
        var given = new HashMap<String, String>();
        for (int i = 0; i < arguments.size(); i += 2) {
            var name = arguments.get(i);
            if (!name.matches("--(against|only|rounds|seconds|keys|dir|out)"))
                throw new IllegalArgumentException("unknown option " + name);
            if (i + 1 == arguments.size())
                throw new IllegalArgumentException(name + " needs a value");
            given.put(name, arguments.get(i + 1));
        }
        var against = given.containsKey("--against") ? folder(given, "--against", home) : null;
        if (against != null && !Files.isExecutable(against.resolve("bell")))
            throw new IllegalArgumentException(against + " is no checkout of Bellwether");
        var only = given.get("--only");
        return new RunOptions(home, against, only == null ? EnumSet.allOf(Part.class) : parts(only),
                number(given, "--rounds", 3), Duration.ofSeconds(number(given, "--seconds", 2)),
                number(given, "--keys", 10_000_000),
                folder(given, "--dir", home.resolve("data/bench")),
                folder(given, "--out", home.resolve(only == null ? "bench" : "bench/target")));
    }

    private static Set<Part> parts(String names) {
        var parts = EnumSet.noneOf(Part.class);
        for (var name : names.split(",", -1)) {
            parts.add(Stream.of(Part.values()).filter(part -> part.name().equalsIgnoreCase(name))
                    .findAny()
                    .orElseThrow(() -> new IllegalArgumentException("unknown part " + name)));
        }
        return parts;
    }

    private static int number(Map<String, String> given, String name, int usual) {
        var text = given.getOrDefault(name, Integer.toString(usual));
        if (text.matches("[1-9][0-9]{0,8}")) return Integer.parseInt(text);
        throw new IllegalArgumentException(name + " takes a positive number, not " + text);
    }

    private static Path folder(Map<String, String> given, String name, Path usual) {
        return Path.of(given.getOrDefault(name, usual.toString())).toAbsolutePath();
    }
}
