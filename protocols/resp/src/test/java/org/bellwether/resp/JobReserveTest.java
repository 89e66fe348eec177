package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Workers and producers on one real node above its `maxmemory`, with default settings.
@Timeout(120)
class JobReserveTest {
    private static final String TAKE_DUE = """
            local due = redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', 9, 'LIMIT', 0, 1)
            if due[1] then redis.call('ZREM', KEYS[1], due[1]) return due[1] end""";
    private static final String ID = "0f8fad5b-d9cb-469f-a165-70867728950e";
    private static final String OTHER_ID = ID.replace("0f8f", "1f8f");
    private static final String PICKLE = "\u0080\u0004$" + ID;
    private static final String CELERY_TASK = """
            {"body": "", "headers": {"task": "t", "retries": %d, "parent_id": null}, \
            "properties": {"delivery_tag": "1"}}""";

    private RealNode node;
    private RespClient producer;
    private RespClient worker;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        node = new RealNode(dir);
        producer = node.connect();
        worker = node.connect();
        Await.eagerly("the rules", () -> ask("CONFIG", "GET", "redeliver-auto").contains("yes"));
        ask("SET", "ballast", "b".repeat(10_000));
    }

    @AfterEach
    void stop() throws Exception {
        producer.close();
        worker.close();
        node.close();
    }

    private String ask(String... words) {
        try {
            return String.valueOf(producer.call(words));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private boolean isRefused(String... words) {
        return ask(words).contains("OOM");
    }

    private void fill() {
        ask("CONFIG", "SET", "maxmemory", "1000");
        Await.eagerly("a refusal", () -> isRefused("SET", "other", "1"));
    }

    /// Stores results of 1 MiB with these numbers.
    private void spend(int from, int to) {
        for (int i = from; i < to; i++)
            assertFalse(isRefused("SET", "celery-task-meta-" + i, "r".repeat(1 << 20)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ZADD retry 1 job", "ZADD dead 1 job", "SET process_cleanup 1 NX",
            "HSET host:7:fcf06b473edc:work thread job",
            "RPUSH queue:default {\"jid\":\"a\"}", "HSET shop_unacked tag job",
            "SET celery-task-meta-1 result", "HSET rq:worker:w state busy",
            "HSET huey.results.jobs id result", "ZADD huey.schedule.jobs 1 compressed",
            "SET bull:mail:7:lock token", "SET rq:clean_groups 1", "SET rq:of_a_later_release 1",
            "SET shop:clean_started_registry:default 1", "HINCRBY huey.counters.jobs lock 1",
            "HSET shop:worker:0f8fad5bd9cb469fa16570867728950e state busy",
            "SET resque:worker:w job", "RPOPLPUSH jobs running",
            "HSET dramatiq:default.msgs id {\"options\":{\"retries\":1}}"})
    void aWorkersWriteIsAdmitted(String line) {
        ask("RPUSH", "jobs", "a");
        fill();
        assertFalse(isRefused(line.split(" ", -1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"LPUSH queue:default {\"jid\":\"a\",\"retry\":true}",
            "ZADD schedule 1 {\"jid\":\"a\"}", "HSET rq:job:new data x",
            "RPUSH rq:queue:default new",
            "ZADD rq:scheduled:default 1 new", "SET order:7:lock token", "ZADD user:7:retry 1 a",
            "HSET user:7:work city Oslo", "SADD rq:queues rq:queue:default", "SADD rq:group:a new",
            "HSET shop:worker:7 name Ada", "LPUSH huey.redis.jobs new",
            "HSET dramatiq:default.msgs id {\"options\":{}}"})
    void aProducersWriteIsRefused(String line) {
        fill();
        assertTrue(isRefused(line.split(" ", -1)));
    }

    @Test
    void rqsSchedulerEnqueuesManyJobsAtOnce() throws IOException {
        ask("ZADD", "rq:scheduled:default", "1", "id-0");
        fill();
        worker.say("MULTI");
        for (int i = 0; i < 300; i++)
            worker.say("RPUSH rq:queue:default id-" + i);
        worker.say("ZREM rq:scheduled:default id-0");
        worker.say("EXEC");
        assertEquals("300", ask("LLEN", "rq:queue:default"));
    }

    @Test
    void aProcessOfDramatiqThatPollsMayEnqueue() {
        var heartbeat = "redis.call('zadd', 'dramatiq:__heartbeats__', 1, ARGV[1]) ";
        var poll = heartbeat + "redis.call('lpop', 'dramatiq:idle') return 0";
        var enqueue = heartbeat + "return redis.call('rpush', 'dramatiq:default', 'id')";
        fill();
        assertFalse(isRefused("EVAL", poll, "0", "worker"));
        assertFalse(isRefused("EVAL", enqueue, "0", "worker"));
        assertTrue(isRefused("EVAL", enqueue, "0", "producer"));
        spend(0, 5);
        Await.eagerly("the end of its share", () -> isRefused("EVAL", enqueue, "0", "worker"));
        assertFalse(isRefused("EVAL", poll, "0", "worker"));
    }

    @Test
    void onlyARetryOfCeleryIsAdmitted() {
        fill();
        assertTrue(isRefused("LPUSH", "mail", CELERY_TASK.formatted(0)));
        assertFalse(isRefused("LPUSH", "mail", CELERY_TASK.formatted(1)));
    }

    @Test
    void tasksThatATaskStartsStopBeforeTheWorkers_exceptOneThatIsNoLarger() throws IOException {
        var parent = CELERY_TASK.formatted(0).replace("\"task\"",
                "\"id\": \"" + ID + "\", \"task\"");
        var child = CELERY_TASK.formatted(0).replace("null", "\"" + ID + "\"");
        var largeChild = child.replace("\"body\": \"", "\"body\": \"" + "b".repeat(100));
        ask("LPUSH", "mail", parent, parent);
        fill();
        worker.say("BRPOP mail 0");
        assertFalse(isRefused("LPUSH", "mail", child));
        assertFalse(isRefused("LPUSH", "mail", child));
        spend(0, 5);
        Await.eagerly("the end of their share", () -> isRefused("LPUSH", "mail", child));

        assertEquals(List.of("mail", parent), worker.say("BRPOP mail 0"));
        assertTrue(isRefused("LPUSH", "mail", largeChild));
        assertFalse(isRefused("LPUSH", "mail", child));
        assertTrue(isRefused("LPUSH", "mail", child));
    }

    @Test
    void aWorkerOfAnUnknownLibraryMayWriteAboutItsJob() throws IOException {
        ask("RPUSH", "work", "{'id':'" + ID + "'}", "resize-photo-7", "1");
        fill();
        for (int i = 0; i < 3; i++)
            worker.say("BLPOP work 0");

        assertFalse(isRefused("SET", "result:" + ID, "done"));
        assertFalse(isRefused("SADD", "running", "resize-photo-7"));
        assertFalse(isRefused("SET", "done:resize-photo-7", "yes"));
        assertTrue(isRefused("SET", "result:" + OTHER_ID, "done"));
        assertTrue(isRefused("SADD", "running", "1"));
    }

    @Test
    void theNextStageOfAPipelineIsKnownByItsId() throws IOException {
        ask("LPUSH", "huey.redis.jobs",
                PICKLE + "x".repeat(100_000) + OTHER_ID + "x".repeat(100_000));
        fill();
        worker.say("BRPOP huey.redis.jobs 0");
        spend(0, 9);
        assertFalse(isRefused("LPUSH", "huey.redis.jobs", PICKLE.replace(ID, OTHER_ID)));
    }

    @Test
    void anImportGetsNoReserve() throws Exception {
        fill();
        var result = new Command.Put(Bytes.utf8("celery-task-meta-1"), Bytes.utf8("result"));
        var outcome = node.write(new NoteEdit("copy", "", "1", List.of(result)));
        assertInstanceOf(Refusal.StorageFull.class, ((Outcome.Refused) outcome).why());
    }

    @Test
    void aTakenJobIsKnownByItsId_alsoIfItWasTakenBeforeTheShortage() throws IOException {
        ask("ZADD", "schedule", "1", "{\"jid\":\"a\"}", "2", "{\"jid\":\"b\"}");
        ask("LPUSH", "huey.redis.jobs", PICKLE + "first try");
        ask("RPUSH", "rq:queue:default", "id-1");
        worker.call("EVAL", TAKE_DUE, "1", "schedule");
        worker.say("BRPOP huey.redis.jobs 0");
        fill();
        assertEquals("{\"jid\":\"b\"}", worker.call("EVAL", TAKE_DUE, "1", "schedule"));
        assertEquals("id-1",
                worker.say("BLMOVE rq:queue:default rq:queue:default:intermediate LEFT RIGHT 0"));

        assertFalse(isRefused("LPUSH", "queue:default", "{\"jid\":\"a\",\"enqueued_at\":1}"));
        assertFalse(isRefused("LPUSH", "queue:default", "{\"jid\":\"b\",\"enqueued_at\":1}"));
        assertFalse(isRefused("LPUSH", "huey.redis.jobs", PICKLE + "second try"));
        assertFalse(isRefused("HSET", "rq:job:id-1", "status", "started"));
        assertTrue(isRefused("LPUSH", "queue:default", "{\"jid\":\"c\"}"));
    }

    /// Only the first pop is certain to be withheld, because a trial follows after some seconds.
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"RPOP huey.redis.jobs|null", "RPOP mail|null",
            "ZPOPMIN huey.redis.urgent|[]", "BRPOP huey.redis.jobs 0.1|null array"})
    void aSpentReserveWithholdsJobsFromClientsThatWouldDropThem(String pop, String reply)
            throws IOException {
        ask("LPUSH", "mail", CELERY_TASK.formatted(0));
        ask("LPUSH", "huey.redis.jobs", PICKLE);
        ask("ZADD", "huey.redis.urgent", "1", PICKLE);
        ask("LPUSH", "queue:default", "job");
        ask("LPUSH", "tickets", "ticket");
        fill();
        spend(0, 9);

        assertEquals(reply, String.valueOf(worker.say(pop)));
        assertEquals("3", ask("EXISTS", "mail", "huey.redis.jobs", "huey.redis.urgent"));
        assertEquals(List.of("queue:default", "job"), worker.say("BRPOP queue:default 0"));
        assertEquals(List.of("tickets", "ticket"), worker.say("BRPOP tickets 0"));
    }

    @Test
    void theBacklogOfAFeedGoesBeforeAJobIsWithheld() throws Exception {
        node.write(new FeedEdit.Create("results", List.of(Bytes.utf8("celery-task-meta-"))))
                .orThrow();
        ask("LPUSH", "mail", CELERY_TASK.formatted(0));
        fill();
        // Each result replaces the one before, so only the backlog grows.
        for (int i = 0; i < 9; i++)
            spend(0, 1);

        assertEquals(CELERY_TASK.formatted(0), worker.say("RPOP mail"));
    }

    @Test
    void sidekiqGetsNoJobIfItsRetryMightBeRefused() throws IOException {
        ask("LPUSH", "queue:default", "job");
        fill();
        spend(0, 13);
        assertEquals("null array", worker.say("BRPOP queue:default 0.1"));
        assertFalse(isRefused("ZADD", "retry", "1", "running job"));
    }

    @Test
    void aQuotaAroundTwoApplicationsDoesNotLetOneStallTheOther() throws IOException {
        ask("ZADD", "blog:b__queue", "1", "b");
        ask("ZADD", "shop:schedule", "1", "{\"jid\":\"a\"}");
        ask("CONFIG", "SET", "quota-prefixes", "shop:=1kb blog:=1mb", "quota-databases", "0=1gb");
        Await.eagerly("a refusal", () -> isRefused("SET", "shop:large", "l".repeat(2_000)));
        Await.eagerly("the count", () -> !isRefused("EVAL", TAKE_DUE, "1", "shop:schedule"));
        ask("ZADD", "shop:schedule", "1", "{\"jid\":\"b\"}");
        assertEquals(List.of("b", "1"), worker.say("ZPOPMIN blog:b__queue"));
        assertTrue(isRefused("SET", "shop:large", "l".repeat(2_000)));
        assertEquals("{\"jid\":\"b\"}", worker.call("EVAL", TAKE_DUE, "1", "shop:schedule"));
    }
}
