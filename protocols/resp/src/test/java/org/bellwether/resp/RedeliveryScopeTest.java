package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.contract.ClusterEvent;
import org.bellwether.fields.CommandCodec;
import org.bellwether.machine.call.PopRelease;
import org.bellwether.node.LocalCluster;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.queues.QueueService;
import org.bellwether.queues.figures.QueueReport;
import org.bellwether.redis.dump.RdbOmission;
import org.bellwether.transfer.resp.Endpoint;
import org.bellwether.transfer.resp.KeyCounter;
import org.bellwether.transfer.resp.RespSocket;
import org.bellwether.transfer.resp.SnapshotRequest;
import org.bellwether.transport.PeerMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The pops that redelivery keeps, and those that it returns, for the clients of a replica.
class RedeliveryScopeTest {
    private static final String TAKE_DUE = "EVAL local\tjob=redis.call('zrangebyscore',KEYS[1],'-inf',9,'limit',0,1)[1]"
            + "redis.call('zrem',KEYS[1],job)return\tjob 1 ";
    private static final String TAKE_ALL_DUE = "EVAL local\tjobs=redis.call('zrangebyscore',KEYS[1],'-inf',9)"
            + "redis.call('zremrangebyscore',KEYS[1],'-inf',9)return\tjobs 1 ";
    private static final String TAKE_LIST = "MULTI; LRANGE # 0 -1; DEL #; EXEC";

    private RespCluster ports;
    private RunningNode replica;
    private CacheClient admin;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        ports = RespCluster.stepped(dir, LocalCluster.STEADY, MaintenanceConfig.DEFAULT);
        replica = ports.cluster.replica();
        admin = new CacheClient(ports.connect(replica));
        admin.say("CONFIG SET redeliver-auto yes");
    }

    @AfterEach
    void stop() throws Exception {
        ports.close();
    }

    /// Gives the key one element, and sends the requests, with the key for `#`, on a new
    /// connection.
    private RespClient take(String key, String requests) throws IOException {
        boolean isOfMembers = requests.toUpperCase(Locale.ROOT).matches(".*(ZPOP|ZRANGE).*");
        admin.say(isOfMembers ? "ZADD " + key + " 1 job" : "RPUSH " + key + " job");
        var client = ports.connect(replica);
        var replies = client.sayAll(requests.replace("#", key)).toString();
        assertTrue(replies.contains("job") && !replies.contains("-ERR"), replies);
        return client;
    }

    /// Stops the confirmations of the replica, restarts it, and waits until its pops have returned.
    private void crash() throws Exception {
        replica.transport.isolated = true;
        var self = replica.view().self();
        replica.stop();
        replica = ports.cluster.start(self);
        admin = new CacheClient(ports.connect(ports.cluster.leader()));
        awaitDecisions();
    }

    /// A client's next request would otherwise confirm its pop before the crash.
    private void dropConfirmations() {
        replica.transport.sendFilter = message -> {
            if (!(message instanceof PeerMessage.Forward it)) return Optional.of(message);
            var nothing = CommandCodec.encode(PopRelease.CONFIRM_POPS.of(List.of()));
            var commands = it.commands().stream()
                    .map(each -> Bytes.wrap(each).toUtf8().contains("_POPS") ? nothing : each)
                    .toList();
            return Optional.of(new PeerMessage.Forward(it.id(), it.addressee(), it.timeoutMillis(),
                    it.ack(), commands, it.oldestUnanswered(), it.callers()));
        };
    }

    /// The read waits for all earlier pops. `INFO` would count them only from the next tick.
    private void awaitDecisions() {
        ports.cluster.await("no kept pop", () -> admin.say("EXISTS none").equals("0")
                && CompletableFuture.supplyAsync(this::keepsNoPop, ports.loop()).join());
    }

    private boolean keepsNoPop() {
        return ports.cluster.nodes().stream()
                .allMatch(node -> node.machine.catalog().kept().pops() == 0);
    }

    private void assertKeys(String expected) throws IOException {
        var keys = ((List<?>) admin.connection().say("KEYS *")).stream().map(Object::toString);
        assertEquals(Stream.of(expected.split(" ", -1)).sorted().toList(), keys.sorted().toList());
    }

    private void awaitEvent(String text) {
        for (var node : ports.cluster.nodes())
            ports.cluster.await(text,
                    () -> node.events(ClusterEvent.Kind.NODE_TROUBLED).toString().contains(text));
    }

    @Test
    void aCrashReturnsEvidentJobs_andNothingElse() throws Exception {
        admin.say("CONFIG SET redeliver-exclude queue:no");
        dropConfirmations();
        for (var key : List.of("queue:a", "mails", "queue:no", "SEMAPHORE:a:AVAILABLE",
                "app:7:lmtr-a"))
            take(key, "BRPOP # 0");
        for (var key : List.of("rq:queue:a", "resque:queue:a", "resque:shop:queue:a", "vouchers",
                "picturesque:queue:songs"))
            take(key, "LPOP #");
        for (var key : List.of("schedule", "shop:production:retry", "user:7:schedule", "reschedule",
                "schedule:a"))
            take(key, TAKE_DUE + "#");
        take("user:alice:schedule", TAKE_DUE.replace(",'limit',0,1", "") + "#");
        for (var key : List.of("huey.schedule.a", "a:schedule"))
            take(key, TAKE_ALL_DUE + "#");
        for (var key : List.of("huey.redis.b", "asgi:channel", "retry"))
            take(key, "BZPOPMIN # 0");
        for (var key : List.of("messages__queue", "user:7:songs__queue", "a__queue:b"))
            take(key, "ZPOPMIN # 1");
        for (var key : List.of("cart", "queue:cart"))
            take(key, TAKE_LIST);

        crash();

        assertKeys("queue:a mails rq:queue:a resque:queue:a resque:shop:queue:a schedule"
                + " shop:production:retry huey.schedule.a huey.redis.b messages__queue");
        awaitEvent("redelivery returned 1 job to 'mails': " + replica.view().self().name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "yes"})
    void aCrashUndoesRqsMove_unlessItsWorkerHasStartedTheJob(String all) throws Exception {
        admin.say("CONFIG SET redeliver-all " + all + " redeliver-exclude rq:queue:no");
        dropConfirmations();
        var move = "BLMOVE # #:intermediate LEFT RIGHT 0";
        take("rq:queue:a", move + "; RPUSH # later; RPUSH #:intermediate other");
        take("shop:queue:a", move);
        take("rq:queue:burst", "LMOVE # #:intermediate left right");
        take("rq:queue:started", move + "; LREM #:intermediate 1 job");
        take("rq:queue:replaced", move + "; SET #:intermediate text");
        take("rq:queue:deleted", move + "; DEL #");
        take("rq:queue:no", move);
        take("rq:queue:elsewhere", "BLMOVE # active LEFT RIGHT 0");
        take("own", move);
        crash();

        assertEquals("[job, later]", admin.say("LRANGE rq:queue:a 0 -1"));
        assertEquals("[other]", admin.say("LRANGE rq:queue:a:intermediate 0 -1"));
        assertKeys("rq:queue:a rq:queue:a:intermediate rq:queue:burst active own:intermediate"
                + " rq:queue:replaced:intermediate rq:queue:deleted:intermediate"
                + " rq:queue:no:intermediate shop:queue:a");
    }

    @Test
    void aPopThatWaitsSinceBeforeRedeliveryGetsIt() throws Exception {
        admin.say("CONFIG SET redeliver-auto no");
        dropConfirmations();
        var worker = ports.connect(replica).send("BRPOP", "queue:a", "0");
        ports.cluster.await("the wait", () -> admin.info("blocked_clients") == 1);

        admin.say("CONFIG SET redeliver-auto yes");
        admin.say("EXISTS queue:a");
        admin.say("RPUSH queue:a job");

        assertEquals(List.of("queue:a", "job"), worker.read());
        crash();
        assertKeys("queue:a");
    }

    @Test
    void anExportHasUnconfirmedJobsInTheirQueues() throws Exception {
        dropConfirmations();
        take("queue:a", "BRPOP # 0");
        take("schedule", TAKE_DUE + "#");
        var contents = new KeyCounter();

        try (var export = RespSocket
                .open(new Endpoint(ports.addressOf(replica), null, Endpoint.Account.NONE))) {
            SnapshotRequest.read(export, contents);
        }

        assertEquals("0", admin.say("DBSIZE"));
        assertEquals(2, contents.keys);
        assertEquals(Map.of(RdbOmission.KEPT_POPS, 2L), contents.omissions);
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "yes"})
    void aTokenThatItsClientPushesBackDoesNotReturn(String all) throws Exception {
        admin.say("CONFIG SET redeliver-all " + all);
        dropConfirmations();
        take("mutex", "BLPOP # 0; LPUSH # job");
        for (var release : List.of("RPUSH mutex job", "MULTI; HDEL held job; LPUSH mutex job; EXEC",
                "EVAL return(redis.call('lpush','mutex','job')) 0")) {
            var replies = ports.connect(replica).sayAll("BLPOP mutex 0; " + release);
            assertEquals(release.startsWith("MULTI") ? List.of(0L, 1L) : 1L, replies.getLast());
        }
        admin.say("RPUSH pool job other");
        take("pool", "BLMPOP 0 1 # LEFT COUNT 3; RPUSH # job");
        take("elsewhere", "BLPOP # 0; RPUSH target job; RPUSH # other");
        take("discarded", "BLPOP # 0; WATCH w; INCR w; MULTI; RPUSH # job; EXEC");
        take("queue:library", "BRPOP # 0; LPUSH # job");
        take("foreign", "BLPOP # 0");
        admin.say("RPUSH foreign job");

        crash();

        assertEquals("[job]", admin.say("LRANGE mutex 0 -1"));
        assertEquals("[other, job, job]", admin.say("LRANGE pool 0 -1"));
        assertEquals("[job, other]", admin.say("LRANGE elsewhere 0 -1"));
        assertEquals("[job]", admin.say("LRANGE discarded 0 -1"));
        assertEquals("[job, job]", admin.say("LRANGE queue:library 0 -1"));
        assertEquals("[job, job]", admin.say("LRANGE foreign 0 -1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "yes"})
    void afterAnotherNodesFailure_aCloseReturnsOnlyTheJobsThatAClientCanDrop(String all)
            throws IOException {
        admin.say("CONFIG SET redeliver-all " + all);
        replica.loop.execute(
                () -> replica.node.onTick(
                        _ -> QueueService.of(replica.node).redelivery().failures().noteFailure()));

        take("polled", "LPOP #").close();
        take("blocked", "BLPOP # 0").close();
        take("queue:sidekiq", "BRPOP # 0").close();
        take("cart", TAKE_LIST).close();
        take("scripted", "EVAL return(redis.call('lpop','#')) 0").close();
        take("rq:queue:a", "BLPOP # 0").close();
        take("rq:queue:b", "BLMOVE # #:intermediate LEFT RIGHT 0").close();
        take("huey.redis.a", "BRPOP # 0").close();
        take("airflow", "BRPOP first # first\u0006\u00163 #\u0006\u00163 0").close();
        take("priorities", "BRPOP # #:1 #:2 0").close();
        take("plain", "LSET # 0 {\"body\":\"job\",\"delivery_tag\":1}; BRPOP # 0").close();
        take("due", "MULTI; ZRANGEBYSCORE # 0 9; ZREMRANGEBYSCORE # 0 9; EXEC").close();
        take("schedule", TAKE_DUE + "#").close();
        awaitDecisions();

        assertKeys("rq:queue:a rq:queue:b huey.redis.a airflow plain schedule"
                + (all.equals("yes") ? " due" : ""));
        awaitEvent("1 job to 'airflow': a client of");
    }

    @Test
    void afterAPlannedStop_aJobThatCeleryHasNotRecordedReturnsOnce() throws IOException {
        replica.loop.execute(
                () -> QueueService.of(replica.node).redelivery().failures()
                        .stops(new NodeId(new UUID(1, 2))));
        var pop = "LSET # 0 {\"body\":\"job\",\"task\":1,\"delivery_tag\":\"tag-#\"};"
                + " BRPOP # 0";
        take("here", pop).close();
        admin.connection().sayAll("MULTI; ZADD unacked_index 1 tag-here; EXEC");
        take("pidbox", pop.replace("task", "ticket")).close();
        take("elsewhere", pop).close();
        ports.connect(ports.cluster.leader())
                .sayAll("MULTI; ZADD unacked_index 1 tag-elsewhere; EXEC");
        take("dropped", pop).close();
        ports.connect(replica).sayAll("MULTI; ZADD unacked_index 1 tag-dropped");
        try (var _ = take("slowly-dropped", pop)) {
            ports.pass(Duration.ofSeconds(4));
        }
        awaitDecisions();
        assertKeys("dropped slowly-dropped unacked_index");

        try (var consumer = ports.connect(replica)) {
            consumer.say("BRPOP dropped 0");
        }
        awaitDecisions();
        assertKeys("slowly-dropped unacked_index");
    }

    @Test
    void afterItsOwnFailure_aNodeReturnsTheJobsOfConnectionsThatMayBeCut() throws IOException {
        var worker = ports.connect(replica).line("BRPOP queue:before 0");
        var other = ports.connect(replica).line("BLPOP tickets 0");
        ports.cluster.await("the waits", () -> admin.info("blocked_clients") == 2);
        replica.loop.execute(() -> replica.node
                .onTick(_ -> QueueService.of(replica.node).redelivery().failures()
                        .noteOwnFailure()));
        ports.pass(Duration.ofMillis(500));
        admin.say("RPUSH queue:before job");
        admin.say("RPUSH tickets ticket");
        assertEquals(List.of("queue:before", "job"), worker.read());
        assertEquals(List.of("tickets", "ticket"), other.read());
        worker.close();
        other.close();
        take("queue:during", "BRPOP # 0").close();
        awaitDecisions();

        assertKeys("queue:before");
    }

    @Test
    void aLibrarysQueueIsShownBeforeItsFirstPop() {
        admin.say("LMOVE rq:queue:a rq:queue:a:intermediate LEFT RIGHT");
        admin.say("ZPOPMIN bull:mail:prioritized");
        admin.say("EVAL return(redis.call('zrangebyscore',KEYS[1],'-inf',redis.call('time')[1]))"
                + " 1 queues:default:reserved");
        for (var key : List.of("queue:defualt", "bull:mail:wait", "feed"))
            admin.say("LPUSH " + key + " job");

        assertEquals(
                List.of("bull:mail:prioritized LIBRARY", "bull:mail:wait LIBRARY",
                        "queue:defualt REDELIVERY", "queues:default:reserved LIBRARY",
                        "rq:queue:a REDELIVERY"),
                protections());
    }

    private List<String> protections() {
        var report = replica.<QueueReport>request(QueueService.of(replica.node).reports()::fetch);
        return ((QueueReport.Listed) report.join()).queues().stream()
                .map(queue -> queue.key() + " " + queue.protection()).sorted().toList();
    }
}
