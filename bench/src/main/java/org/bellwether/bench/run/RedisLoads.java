package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// The loads for systems that speak Redis's protocol. Keys and elements are chosen at random.
final class RedisLoads {
    static final int KEYS = 100_000;
    static final int CONNECTIONS = 50;
    static final String VALUE = "v".repeat(128);
    private static final int WRITERS = 10;
    private static final int FILLED_TOGETHER = 200;
    private static final int FILLED_IN_FLIGHT = 10;
    static final String LIMITER = "local count = redis.call('INCR', KEYS[1])"
            + " if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end return count";

    /// How a single command is sent.
    enum Clients {
        MANY("", CONNECTIONS, 1), PIPELINED(", pipelined", CONNECTIONS, 16), TEN(", ten clients",
                10, 1), ONE(", one client", 1,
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

    private RedisLoads() {}

    static Load set(Clients clients, int keys) {
        return command("`SET`", clients, () -> List.of("SET", randomKey(keys), VALUE));
    }

    static Load get(Clients clients, int keys) {
        return command("`GET`", clients, () -> List.of("GET", randomKey(keys)));
    }

    static Load hset(Clients clients) {
        return command("`HSET`", clients, () -> List.of("HSET", "hash", randomKey(KEYS), VALUE));
    }

    static Load zadd(Clients clients) {
        return command("`ZADD`", clients,
                () -> List.of("ZADD", "zset", Integer.toString(random(KEYS)), randomKey(KEYS)));
    }

    static Load lpush(Clients clients) {
        return command("`LPUSH`", clients, () -> List.of("LPUSH", "list", VALUE));
    }

    static Load xadd(Clients clients) {
        return command("`XADD`", clients,
                () -> List.of("XADD", "stream", "MAXLEN", "~", "100000", "*", "field", VALUE));
    }

    static Load limiter(Clients clients) {
        return new Load("limiter" + clients.label, (servers, time, _) -> {
            var sha = loadScript(servers, LIMITER);
            return repeat(servers, time, clients,
                    () -> List.of("EVALSHA", sha, "1", "limit:" + random(KEYS), "3600000"));
        });
    }

    static List<Load> strings(Clients clients) {
        return List.of(set(clients, KEYS), get(clients, KEYS));
    }

    static List<Load> collectionsAndScript(Clients clients) {
        return List.of(hset(clients), zadd(clients), lpush(clients), xadd(clients),
                limiter(clients));
    }

    /// Returns the SHA-1.
    static String loadScript(ServerGroup servers, String text) {
        var reply = RedisLine.answers(servers.port(), servers.login(), "SCRIPT", "LOAD", text);
        return reply.substring(reply.indexOf('\n') + 1);
    }

    private static Load command(String name, Clients clients, Supplier<List<String>> command) {
        return new Load(name + clients.label,
                (servers, time, _) -> repeat(servers, time, clients, command));
    }

    private static Load.Speed repeat(ServerGroup servers, Duration time, Clients clients,
            Supplier<List<String>> command) throws IOException {
        Dialogue.Script script = () -> {
            var pipeline = new ArrayList<List<String>>(clients.pipeline);
            while (pipeline.size() < clients.pipeline)
                pipeline.add(command.get());
            return List.of(pipeline);
        };
        return Dialogue.repeat(servers, time, Collections.nCopies(clients.connections, script))
                .speed(clients.pipeline);
    }

    /// A write that a second machine has. For Bellwether, that is any write.
    static Load setAndWait() {
        return dialogue("`SET`, `WAIT 1`", () -> List
                .of(List.of(List.of("SET", randomKey(KEYS), VALUE), List.of("WAIT", "1", "0"))));
    }

    /// The commands with which Sidekiq 7 adds a job, and then those with which it fetches one.
    static Load sidekiq() {
        var arguments = "j".repeat(290);
        return dialogue("Sidekiq's commands", () -> List.of(
                List.of(List.of("SADD", "queues", "default"),
                        List.of("LPUSH", "queue:default", random(Integer.MAX_VALUE) + arguments)),
                List.of(List.of("BRPOP", "queue:critical", "queue:default", "2"))));
    }

    private static Load dialogue(String name, Dialogue.Script script) {
        return new Load(name, (servers, time, _) -> Dialogue
                .repeat(servers, time, Collections.nCopies(CONNECTIONS, script)).speed(1));
    }

    /// Throughput and latency are the reader's. The CPU time is divided among all requests.
    static Load readerBesideWriters() {
        var scripts = new ArrayList<Dialogue.Script>();
        scripts.add(() -> List.of(List.of(List.of("GET", randomKey(KEYS)))));
        for (int i = 0; i < WRITERS; i++)
            scripts.add(() -> List.of(List.of(List.of("SET", randomKey(KEYS), VALUE))));
        return new Load("one reader beside ten writers", (servers, time, _) -> {
            var all = Dialogue.repeat(servers, time, scripts);
            var reader = new Dialogue.Timings(all.time(), all.millis().subList(0, 1)).speed(1);
            return new Load.Speed(all.speed(1).requests(), reader.perSecond(), reader.p99Millis());
        });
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

    private static int random(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }

    private static String randomKey(int keys) {
        return key(random(keys));
    }

    static String key(int number) {
        return "key:" + Long.toString(1_000_000_000_000L + number).substring(1);
    }
}
