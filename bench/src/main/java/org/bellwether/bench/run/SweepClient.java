package org.bellwether.bench.run;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs the cases of the sweep on a replica of Bellwether and on the primary of Redis.
final class SweepClient implements AutoCloseable {
    private static final String SCRIPT = "return redis.call('GET', KEYS[1])";
    private static final String LIBRARY = """
            #!lua name=sweep
            redis.register_function{function_name = 'read', flags = {'no-writes'},
                callback = function(KEYS) %s end}""".formatted(SCRIPT);
    /// A replica can acknowledge a write before it has applied it, but a read waits for that.
    private static final TimedConnection.Batch BARRIER = TimedConnection.Batch
            .of(List.of(List.of("EXISTS", "absent")));

    private final TimedConnection ours;
    private final TimedConnection redis;
    private final RedisLine ourControl;
    private final RedisLine redisControl;
    private final Map<String, String> constants = new HashMap<>();
    private final Map<SweepValue, String> counts = new HashMap<>();
    private int runs;

    SweepClient(ServerGroup nodes, ServerGroup peer) throws IOException {
        ours = new TimedConnection(nodes.portOf(1));
        redis = new TimedConnection(peer.port());
        ourControl = nodes.connect(1);
        redisControl = peer.connect(0);
        constants.put("$lua", SCRIPT);
        for (var line : List.of(ourControl, redisControl)) {
            constants.put("$sha", contentOf(line.call(List.of("SCRIPT", "LOAD", SCRIPT))));
            line.call(List.of("FUNCTION", "LOAD", LIBRARY));
        }
    }

    private static String contentOf(String bulkString) {
        return bulkString.substring(bulkString.indexOf('\n') + 1);
    }

    /// Creates the value, or replaces it.
    void fill(SweepValue value) throws IOException {
        var fill = nextRun(value).encode("DEL $key ; " + value.fill(), value.copies());
        ours.run(fill.ours());
        redis.run(fill.redis());
        counts.put(value, count(redisControl, value));
    }

    /// @throws IllegalStateException after an error reply, or if the value's size has changed
    SweepTimes run(SweepCase each) throws IOException {
        var value = each.value();
        if (each.timed().contains("$dump"))
            constants.put("$dump", contentOf(redisControl.call(List.of("DUMP", value.key(0)))));
        var requests = nextRun(value);
        var before = requests.encode(each.before(), each.pipeline());
        var timed = requests.encode(each.timed(), each.pipeline());
        var after = requests.encode(each.after(), each.pipeline());
        var times = new SweepTimes(time(ours, before.ours(), timed.ours(), after.ours()),
                time(redis, before.redis(), timed.redis(), after.redis()));
        if (!count(ourControl, value).equals(counts.get(value)))
            throw new IllegalStateException("the case has changed the size of its value");
        return times;
    }

    private static double time(TimedConnection connection, TimedConnection.Batch before,
            TimedConnection.Batch timed, TimedConnection.Batch after) throws IOException {
        try {
            connection.run(before);
            connection.run(BARRIER);
            return connection.run(timed);
        } finally {
            connection.run(after);
        }
    }

    private SweepRequests nextRun(SweepValue value) {
        return new SweepRequests(value, ++runs, constants);
    }

    private static String count(RedisLine line, SweepValue value) throws IOException {
        return line.call(List.of(value.count().replace("$key", value.key(0)).split(" ")));
    }

    @Override
    public void close() throws IOException {
        ours.close();
        redis.close();
        ourControl.close();
        redisControl.close();
    }
}
