package org.bellwether.tests.heap;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/// Bounded loads that take nodes with a quarter of a core many seconds.
final class Bursts {
    private static final int PRODUCERS = 15;
    private static final int JOBS_PER_PRODUCER = 2_000;
    private static final int WORKERS = 12;
    private static final int JOBS_PER_POP = 100;
    private static final int MIXED_CLIENTS = 30;
    private static final int KEYS_PER_CLIENT = 500;
    private static final int MEMBERS = 10_000;
    private static final String PADDING = "x".repeat(400);

    private Bursts() {}

    static void bulkEnqueue(BurstPhase phase) throws InterruptedException {
        Set<Object> accepted = ConcurrentHashMap.newKeySet();
        Set<Object> delivered = ConcurrentHashMap.newKeySet();
        var isEnqueued = new AtomicBoolean();
        var workers = phase.start(WORKERS, (client, _) -> {
            while (true) {
                boolean isLast = isEnqueued.get();
                var jobs = new ArrayList<Object>();
                if (client.call("BLPOP queue:bulk 1") instanceof List<?> popped)
                    jobs.add(popped.getLast());
                var more = client.call("LPOP queue:bulk " + JOBS_PER_POP);
                if (more instanceof List<?> popped) jobs.addAll(popped);
                for (var job : jobs)
                    if (!delivered.add(job)) phase.report("a job is repeated");
                if (isLast && jobs.isEmpty() && !BurstClient.isError(more)) return;
            }
        });
        phase.run(PRODUCERS, (client, number) -> {
            var jobs = numbered("job:" + number + ":%d:" + PADDING, JOBS_PER_PRODUCER);
            var replies = client
                    .pipeline(jobs.stream().map(job -> "RPUSH queue:bulk " + job).toList());
            for (int i = 0; i < jobs.size(); i++)
                if (replies.get(i) instanceof Long) accepted.add(jobs.get(i));
        });
        isEnqueued.set(true);
        phase.await(workers);
        for (var job : accepted)
            if (!delivered.contains(job)) phase.report("a job is lost");
    }

    static void mixedPipelines(BurstPhase phase) throws InterruptedException {
        phase.run(MIXED_CLIENTS, (client, number) -> {
            var requests = new ArrayList<String>();
            var expected = new ArrayList<Object>();
            for (long i = 1; i <= KEYS_PER_CLIENT; i++) {
                var key = "key:" + number + ":" + i;
                requests.addAll(List.of("SET " + key + " " + PADDING, "GET " + key, "MULTI",
                        "INCR count:" + number, "HSET hash:" + number + " " + i + " v", "EXEC",
                        "HLEN hash:" + number));
                expected.addAll(
                        List.of("+OK", PADDING, "+OK", "+QUEUED", "+QUEUED", List.of(i, 1L), i));
            }
            if (!client.pipeline(requests).equals(expected))
                phase.report("a pipeline has wrong replies");
        });
    }

    /// Reads the keys of [#mixedPipelines], with 100 clients on each node.
    static void scans(BurstPhase phase) throws InterruptedException {
        phase.run(300, (client, number) -> {
            var pattern = "key:" + number % MIXED_CLIENTS + ":*";
            var options = " MATCH " + pattern + " COUNT 1000";
            var reply = client.call("SCAN 0" + options);
            while (reply instanceof List<?> page && !page.getFirst().equals("0"))
                reply = client.call("SCAN " + page.getFirst() + options);
            if (client.call("KEYS " + pattern) instanceof List<?> keys
                    && keys.size() != KEYS_PER_CLIENT)
                phase.report("KEYS has a wrong reply");
        });
    }

    /// The second size is replicated in pieces.
    static void largeValues(BurstPhase phase) throws InterruptedException {
        var usual = "v".repeat(900_000);
        var huge = "w".repeat(3 << 20);
        phase.run(90, (client, number) -> {
            var value = number % 10 == 9 ? huge : usual;
            client.expect("+OK", "SET large:" + number + " " + value);
            client.expect(value, "GET large:" + number);
        });
        phase.run(600, (client, _) -> client.expect(usual, "GET large:0"));
    }

    static void removals(BurstPhase phase) throws InterruptedException {
        var members = String.join(" ", numbered("member:%d", MEMBERS));
        var pairs = String.join(" ", numbered("%1$d member:%1$d", MEMBERS));
        record Removal(String fill, String remove) {}
        var kinds = List.of(new Removal("ZADD KEY " + pairs, "ZREM KEY " + members),
                new Removal("ZADD KEY " + pairs, "ZREMRANGEBYSCORE KEY -inf +inf"),
                new Removal("SADD KEY " + members, "SREM KEY " + members),
                new Removal("RPUSH KEY" + " same".repeat(MEMBERS), "LREM KEY 0 same"));
        int clients = 9 * kinds.size();
        phase.run(clients, (client, number) -> client.expect((long) MEMBERS,
                kinds.get(number % kinds.size()).fill.replace("KEY", "members:" + number)));
        phase.run(clients, (client, number) -> client.expect((long) MEMBERS,
                kinds.get(number % kinds.size()).remove.replace("KEY", "members:" + number)));
    }

    /// Returns a pipeline that schedules 1,000 jobs.
    static List<String> scheduledJobs(String prefix) {
        return numbered("ZADD schedule %1$d " + prefix + ":%1$d:" + PADDING, 1_000);
    }

    private static List<String> numbered(String format, int count) {
        return IntStream.range(0, count).mapToObj(format::formatted).toList();
    }
}
