package org.bellwether.bench.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options of `bench/run`.
///
/// @param home    the checkout that is measured
/// @param against the commit or checkout of `--compare`; null in any other run
/// @param withPeers whether the part `java` also measures etcd and ZooKeeper
/// @param loads   empty in a run of parts
/// @param sweep   the cases of `--sweep`; empty in any other run
/// @param setting the name and value of a cluster setting for this checkout; empty for none
/// @param disks   for `--loads` and `--compare`
/// @param turn    for how long one system gets one load
/// @param keys    in the parts with much data
/// @param dir     for the data of all servers, on the disk to be measured
/// @param out     gets the page and the chart
record RunOptions(Path home, @Nullable String against, Set<Part> parts, boolean withPeers,
        List<String> loads,
        List<SweepCase> sweep, List<String> setting, DiskModel disks, String memoryLimit,
        int rounds, Duration turn,
        int keys, Path dir, Path out) {
    static final String USAGE = """
            bench/run [--only PART,...] [--rounds 5] [--seconds 2] [--keys 10000000] [--peers yes] [--dir DIR] [--out DIR]

            Builds this checkout and measures it beside the peers on the PATH, in about 95 minutes. The parts are
            %s.
            Each part replaces its own sections of RESULTS.md and keeps the others. A whole run writes to bench,
            and one with --only to bench/target. To continue a run, use --only with --out bench.
            --rounds and --seconds are for the main figures; the others get about half of each.
            --keys is for the part backlog; import copies a fifth of them.
            With --peers no, the part java measures only Bellwether's client.
            The servers' data is in --dir, by default data/bench. Their logs stay there, one file for each part.
            It needs Linux, cc, openssl, redis-benchmark, and redis-server with TLS. Optional: valkey-server,
            etcd, strace, and node with npm for BullMQ and ioredis.
            The parts jobs and zones need Debian: they download Sidekiq, Celery and RQ from its unstable release.
            The part disks needs root, FUSE, loop devices and mkfs.xfs.

            bench/run --loads LOAD,... [--rounds 6] [--seconds 2] [--keys 100000] [--memory-limit 2g] [--disk sleep] [--dir DIR]

            Prints throughput and latency beside those of Redis with `appendfsync always`, in a few minutes.
            Both run in the deployed setup of RESULTS.md, but without TLS, as for its web process.
            --disk is one of its two slow disks, sleep or device, or local.

            bench/run --sweep NAME,... [--memory-limit 2g] [--dir DIR]

            Times commands on values of many sizes in the same setup, and prints those that are slowest beside Redis.
            A NAME is all, a command such as SET, or one of the families string, bitmap, hyperloglog, hash, list, set,
            zset, geo, stream, script and keyspace. The cases are in bench/src/main/resources/sweep.txt.

            bench/run --compare VERSION [--loads LOAD,...] [--rounds 6] [--seconds 2] [--keys 100000]
                      [--memory-limit 2g] [--setting NAME=VALUE] [--disk sleep] [--dir DIR]

            Compares this checkout with another version by CPU time per request, in a few minutes.
            Both run in the deployed setup of RESULTS.md.
            Only this checkout gets the --setting, so `--compare .` measures what a setting costs.
            VERSION is a commit, or the directory of a checkout. A LOAD is web, bullmq, sidekiq, reader, or one of set,
            get, hset, zadd, lpush, xadd and limiter, which may end in -pipelined, -ten or -alone (ten clients, or one).
            The default is %s"""
            .formatted(Part.names(List.of(Part.values())), CommitComparison.USUAL_LOADS);

    enum Part {
        JOBS, DISKS, ZONES, FAILOVER, SLOWDISK, REDIS, SWEEP, GRPC, JAVA, IMPORT, BACKLOG;

        /// Returns the value of `--only` for these parts.
        static String names(List<Part> parts) {
            return parts.stream().map(part -> part.name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(","));
        }
    }

    /// For the main figures, in which a change of a tenth should show.
    Turns.Schedule full() {
        return new Turns.Schedule(rounds, turn);
    }

    Turns.Schedule brief() {
        return new Turns.Schedule(Math.ceilDiv(rounds, 2),
                Duration.ofSeconds(Math.ceilDiv(turn.toSeconds(), 2)));
    }

    /// @throws IllegalArgumentException with a message for the user
    static RunOptions parse(Path home, List<String> arguments) throws IOException {
        boolean compares = arguments.contains("--compare") || arguments.contains("--loads");
        var ofThisMode = compares ? "loads|disk|memory-limit" : "only|out|peers";
        if (arguments.contains("--compare")) ofThisMode += "|compare|setting";
        var known = arguments.contains("--sweep")
                ? "sweep|memory-limit"
                : "rounds|seconds|keys|" + ofThisMode;
        var given = new HashMap<String, String>();
        for (int i = 0; i < arguments.size(); i += 2) {
            var name = arguments.get(i);
            if (!name.matches("--(dir|" + known + ")"))
                throw new IllegalArgumentException("unknown option " + name);
            if (i + 1 == arguments.size())
                throw new IllegalArgumentException(name + " needs a value");
            given.put(name, arguments.get(i + 1));
        }
        var against = given.get("--compare");
        if (against != null && !Checkout.exists(home, against))
            throw new IllegalArgumentException(against + " is neither a commit nor a checkout");
        var only = given.get("--only");
        var sweep = given.get("--sweep");
        return new RunOptions(home, against, only == null ? EnumSet.allOf(Part.class) : parts(only),
                withPeers(given.getOrDefault("--peers", "yes")),
                compares
                        ? loads(given.getOrDefault("--loads", CommitComparison.USUAL_LOADS))
                        : List.of(),
                sweep == null ? List.of() : SweepCase.named(List.of(sweep.split(",", -1))),
                setting(given.get("--setting")), disks(given.getOrDefault("--disk", "sleep")),
                given.getOrDefault("--memory-limit", BellNodes.DEPLOYED_MEMORY_LIMIT),
                number(given, "--rounds", compares ? 6 : 5),
                Duration.ofSeconds(number(given, "--seconds", 2)),
                number(given, "--keys", compares ? RedisLoads.KEYS : 10_000_000),
                directory(given, "--dir", home.resolve("data/bench")),
                directory(given, "--out", home.resolve(only == null ? "bench" : "bench/target")));
    }

    private static boolean withPeers(String answer) {
        if (answer.matches("yes|no")) return answer.equals("yes");
        throw new IllegalArgumentException("--peers takes yes or no, not " + answer);
    }

    private static List<String> loads(String names) {
        var loads = List.of(names.split(",", -1));
        for (var name : loads) {
            if (!name.matches(NamedLoads.NAME_PATTERN))
                throw new IllegalArgumentException("unknown load " + name);
        }
        if (loads.contains("bullmq") && !NodeJsScript.canRun())
            throw new IllegalArgumentException("the load bullmq needs node and npm");
        return loads;
    }

    private static List<String> setting(@Nullable String text) {
        if (text == null) return List.of();
        if (text.indexOf('=') > 0) return List.of(text.split("=", 2));
        throw new IllegalArgumentException("--setting takes NAME=VALUE, not " + text);
    }

    private static DiskModel disks(String name) {
        return Stream.of(DiskModel.values()).filter(model -> model.name().equalsIgnoreCase(name))
                .findAny().orElseThrow(() -> new IllegalArgumentException(
                        "--disk takes sleep, device or local, not " + name));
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

    private static Path directory(Map<String, String> given, String name, Path usual) {
        return Path.of(given.getOrDefault(name, usual.toString())).toAbsolutePath();
    }
}
