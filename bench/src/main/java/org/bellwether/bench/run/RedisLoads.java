package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// The loads for systems that speak Redis's protocol. Keys and elements are chosen at random.
final class RedisLoads {
    static final int KEYS = 100_000;
    static final int CONNECTIONS = 50;
    private static final String VALUE = "v".repeat(128);
    /// `redis-benchmark` replaces it by twelve digits.
    private static final String RANDOM = "__rand_int__";
    private static final int FILLED_TOGETHER = 200;
    private static final int FILLED_IN_FLIGHT = 10;
    private static final String LIMITER = "local count = redis.call('INCR', KEYS[1])"
            + " if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end return count";

    private final Launcher launcher;

    /// How `redis-benchmark` sends a command.
    enum Clients {
        MANY("", CONNECTIONS, 1), PIPELINED(", pipelined", CONNECTIONS, 16), ONE(", one client", 1,
                1);

        private final String label;
        private final int connections;
        private final int pipeline;

        Clients(String label, int connections, int pipeline) {
            this.label = label;
            this.connections = connections;
            this.pipeline = pipeline;
        }
    }

    RedisLoads(Launcher launcher) {
        this.launcher = launcher;
    }

    Load set(Clients clients, int keys) {
        return command("`SET`", clients, keys, _ -> List.of("SET", "key:" + RANDOM, VALUE));
    }

    Load get(Clients clients, int keys) {
        return command("`GET`", clients, keys, _ -> List.of("GET", "key:" + RANDOM));
    }

    Load hset(Clients clients) {
        return command("`HSET`", clients, KEYS,
                _ -> List.of("HSET", "hash", "key:" + RANDOM, VALUE));
    }

    Load zadd(Clients clients) {
        return command("`ZADD`", clients, KEYS,
                _ -> List.of("ZADD", "zset", RANDOM, "key:" + RANDOM));
    }

    Load lpush(Clients clients) {
        return command("`LPUSH`", clients, KEYS, _ -> List.of("LPUSH", "list", VALUE));
    }

    Load xadd(Clients clients) {
        return command("`XADD`", clients, KEYS,
                _ -> List.of("XADD", "stream", "MAXLEN", "~", "100000", "*", "field", VALUE));
    }

    Load limiter(Clients clients) {
        return command("limiter", clients, KEYS, servers -> List.of("EVALSHA",
                loadScript(servers, LIMITER), "1", "limit:" + RANDOM, "3600000"));
    }

    List<Load> collectionsAndScript(Clients clients) {
        return List.of(hset(clients), zadd(clients), lpush(clients), xadd(clients),
                limiter(clients));
    }

    /// Returns the SHA-1.
    static String loadScript(ServerGroup servers, String text) {
        var reply = RedisLine.answers(servers.port(), servers.login(), "SCRIPT", "LOAD", text);
        return reply.substring(reply.indexOf('\n') + 1);
    }

    private Load command(String name, Clients clients, int keys,
            Function<ServerGroup, List<String>> command) {
        return new Load(name + clients.label, (servers, _, wanted) -> {
            int requests = Math.max(wanted, clients.connections * clients.pipeline);
            var cells = benchmark(servers, "-n", requests, "-r", keys, "-c", clients.connections,
                    "-P", clients.pipeline, command.apply(servers));
            return new Load.Speed(requests, cells[0], cells[5]);
        });
    }

    /// Runs `redis-benchmark`, and returns the rate and the latencies: mean, least, p50, p95, p99, most.
    double[] benchmark(ServerGroup servers, Object... arguments) {
        var login = servers.login();
        var words = Stream.concat(
                Stream.of("redis-benchmark", "--csv", "-p", servers.port(),
                        login == null
                                ? List.of()
                                : List.of("--tls", "--cacert", login.ca(), "--user", TlsLogin.USER,
                                        "-a", login.password())),
                Stream.of(arguments));
        var row = launcher.run(words.toArray()).strip().lines().toList().getLast();
        var cells = row.replace("\"", "").split(",", -1);
        return Stream.of(cells).skip(cells.length - 7L).mapToDouble(Double::parseDouble).toArray();
    }

    /// A write that a second machine has. For Bellwether, that is any write.
    static Load replicatedSet() {
        return new Load("`SET`, `WAIT 1`", (servers, time, _) -> Dialogue.repeat(servers, time,
                Collections.nCopies(CONNECTIONS, () -> {
                    var set = List.of("SET", key(ThreadLocalRandom.current().nextInt(KEYS)), VALUE);
                    return List.of(servers.compiles()
                            ? List.of(set)
                            : List.of(set, List.of("WAIT", "1", "0")));
                })).speed(1));
    }

    /// The commands with which Sidekiq 7 adds a job, and then those with which it fetches one.
    static Load sidekiq() {
        var job = "j".repeat(300);
        var steps = List.of(
                List.of(List.of("SADD", "queues", "default"),
                        List.of("LPUSH", "queue:default", job)),
                List.of(List.of("BRPOP", "queue:critical", "queue:default", "2")));
        return new Load("Sidekiq's commands",
                (servers, time, _) -> Dialogue.repeat(servers, time,
                        Collections.nCopies(CONNECTIONS, () -> steps)).speed(1));
    }

    /// Writes the keys with these numbers.
    static void fillKeys(ServerGroup servers, int from, int end) throws IOException {
        fill(servers, List.of("MSET"), from, end, i -> List.of(key(i), VALUE));
    }

    static void fillCollections(ServerGroup servers) throws IOException {
        fill(servers, List.of("HSET", "hash"), 0, KEYS, i -> List.of(key(i), VALUE));
        fill(servers, List.of("ZADD", "zset"), 0, KEYS, i -> List.of(Integer.toString(i), key(i)));
    }

    private static void fill(ServerGroup servers, List<String> start, int from, int end,
            IntFunction<List<String>> element) throws IOException {
        try (var line = servers.connect(0)) {
            for (int next = from; next < end;) {
                var commands = new ArrayList<List<String>>();
                while (commands.size() < FILLED_IN_FLIGHT && next < end) {
                    var command = new ArrayList<>(start);
                    for (int i = 0; i < FILLED_TOGETHER && next < end; i++)
                        command.addAll(element.apply(next++));
                    commands.add(command);
                }
                line.callAll(commands);
            }
        }
    }

    private static String key(int number) {
        return "key:" + Long.toString(1_000_000_000_000L + number).substring(1);
    }
}
