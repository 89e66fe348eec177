package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Revision;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests in which order the requests of one connection run and are answered, and what their reads see.
@Timeout(120)
class PipelineTest {
    private static final Outcome NO_LEADER = new Outcome.Overloaded(Busy.NO_LEADER,
            "none was found");

    @Test
    void consecutiveWritesStartTogether_andLaterRequestsWait() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            node.hold();
            client.lines("SET a 1; SET b 2");
            node.awaitHeld(2);
            client.lines("GET a; PING; GET b; DEL a; GET a");
            assertEquals(List.of("Put", "Put"), node.asked());
            node.letGo();
            assertEquals(List.of("+OK", "+OK", "1", "+PONG", "2", 1L, "null"), client.read(7));
        }
    }

    @Test
    void readsAndWritesThatArriveTogetherAreOneRequest() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            assertEquals(List.of("+OK", "+OK", "1", "+PONG", "2", 1L, "null"),
                    client.sayAll("SET a 1; SET b 2; GET a; PING; GET b; DEL a; GET a"));
            assertEquals(List.of("Sequence"), node.asked());
        }
    }

    @Test
    void repliesKeepTheOrderOfTheRequests() throws Exception {
        try (var node = RealNode.with().socketLoops(0).start(); var client = node.connect()) {
            client.line("MSET a 1 b 2 c 3");
            assertEquals("+OK", client.read());
            node.hold();
            client.line("GET a").line("MGET b c").line("GET c");
            node.awaitHeld(3);
            for (int i = 0; i < 3; i++)
                node.letLastGo();
            assertEquals("1", client.read());
            assertEquals(List.of("2", "3"), client.read());
            assertEquals("3", client.read());
        }
    }

    @Test
    void writeWaitsForEarlierReads() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            node.hold();
            client.line("GET a");
            node.awaitHeld(1);
            client.lines("SET a 1; GET a");
            node.letGo();
            assertEquals("null", client.read());
            assertEquals("+OK", client.read());
            assertEquals("1", client.read());
        }
    }

    @Test
    void localReadSeesEverythingThatTheClientHasSeen() throws Exception {
        try (var node = RealNode.with().socketLoops(0)
                .config(new RespConfig(Consistency.LOCAL, null, false)).start();
                var client = node.connect()) {
            client.say("SET a 1");
            client.say("SET a 2");
            node.cluster(it -> it.appliedHere = new Revision(1));
            client.say("GET a");
            node.cluster(it -> it.appliedHere = new Revision(2));
            client.say("GET a");
            assertEquals(List.of("Put", "Put", "AtLeast", "Local"),
                    node.asked());
        }
    }

    /// Otherwise their timeouts would add up.
    @Test
    void requestsBehindALeaderTimeoutFailAtOnce() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            node.cluster(it -> it.hasLeader = it.leaderServes = false);
            node.store(it -> it.outcome = NO_LEADER);
            var waited = "-CLUSTERDOWN none was found; nothing happened";
            var not = "-CLUSTERDOWN there is no leader, and an earlier request of this"
                    + " connection has waited for one; nothing happened";
            client.lines("KEYS *; GET a; MGET a b; PING; KEYS *; MULTI; INCR a; EXEC");
            assertEquals(List.of(waited, not, not, "+PONG", not, "+OK", "+QUEUED", not),
                    client.read(8));
            // A new request waits again.
            assertEquals(waited, client.say("SET a 1"));
            // A local read needs no leader.
            assertEquals(List.of(waited, "+OK", waited),
                    client.sayAll("GET a; CLIENT READS LOCAL; GET a"));
            node.cluster(it -> it.leaderServes = true);
            assertEquals(List.of("+OK", waited, waited),
                    client.sayAll("CLIENT READS DEFAULT; GET a; SET a 1"));
            assertEquals(
                    List.of("Linearizable", "Put", "Linearizable", "Local", "Sequence"),
                    node.asked());
        }
    }

    /// Also if the client always has pending requests.
    @Test
    void requestsWaitAgainAfterTheNextLossOfTheLeader() throws Exception {
        try (var node = new RealNode(); var client = node.connect()) {
            node.cluster(it -> it.leaderServes = false);
            node.store(it -> it.outcome = NO_LEADER);
            node.hold();
            client.lines("KEYS *; GET a; SET b 1; GET b");
            Await.eagerly("a held request", () -> node.held() > 0);
            // There is a leader when the second request starts, ...
            node.cluster(it -> it.leaderServes = true);
            node.letGoAndHold();
            assertEquals("-CLUSTERDOWN none was found; nothing happened", client.read());
            Await.eagerly("a held request", () -> node.held() > 0);
            // ... and none when the third one does.
            node.cluster(it -> it.leaderServes = false);
            node.store(it -> {
                it.outcome = null;
                it.letGo();
                return true;
            });
            assertEquals("null", client.read());
            assertEquals("+OK", client.read());
            assertEquals("1", client.read());
        }
    }

    /// Single reads are not announced. Neither are linearizable reads, which first wait for a majority.
    @Test
    void storeLearnsOfTheKeysOfALocalPipeline() throws Exception {
        try (var node = RealNode.with().socketLoops(0).start(); var client = node.connect()) {
            client.raw("GET x\r\nGET y\r\nGET z\r\n");
            for (int i = 0; i < 3; i++)
                client.read();
            client.say("CLIENT READS LOCAL");
            client.say("GET w");
            client.raw("GET a,SET b 1,MGET c d,PING,GET e,GET,GET f,GET g,".replace(",", "\r\n"));
            assertEquals("null", client.read());
            assertEquals("+OK", client.read());
            for (int i = 2; i < 8; i++)
                client.read();
            assertEquals("+RESET", client.say("RESET"));
            client.raw("GET h,GET i,QUIT,GET k,GET l,".replace(",", "\r\n"));
            for (int i = 0; i < 3; i++)
                client.read();
            // Other commands end a group.
            assertEquals(Stream.of("a", "c", "f", "g").map(Bytes::utf8).toList(),
                    node.store(it -> List.copyOf(it.expected)));
        }
    }

    /// The last request arrives only in part.
    @Test
    void pipelineCanBeLongerThanOneGroup() throws Exception {
        try (var node = new RealNode(new RespConfig(Consistency.LOCAL, null, false),
                RealNode.BOUNDS);
                var client = node.connect()) {
            var pipeline = new StringBuilder();
            for (int i = 0; i < 100; i++)
                pipeline.append("SET k%d %d\r\nGET k%d\r\n".formatted(i, i, i));
            client.raw(pipeline + "GET k");
            for (int i = 0; i < 100; i++) {
                assertEquals("+OK", client.read());
                assertEquals("" + i, client.read());
            }
            client.raw("42\r\n");
            assertEquals("42", client.read());
        }
    }

    @Test
    void portCanHaveLeaseReads() throws Exception {
        try (var node = RealNode.with().socketLoops(0)
                .config(new RespConfig(Consistency.LEASE, null, false)).start();
                var client = node.connect()) {
            client.say("GET a");
            client.say("MGET a b");
            assertEquals("lease", client.say("CLIENT READS"));
            assertEquals(List.of("Lease", "Lease"),
                    node.asked());
        }
    }

    /// `CLIENT READS` overrides the default of the port and `READONLY`.
    @Test
    void clientChoosesTheConsistencyOfItsReads() throws Exception {
        try (var node = RealNode.with().socketLoops(0).start();
                var client = node.connect();
                var other = node.connect()) {
            assertEquals("linearizable", client.say("CLIENT READS"));
            assertEquals("+OK", client.say("CLIENT READS LEASE"));
            client.say("GET a");
            assertEquals("+OK", client.say("READONLY"));
            client.say("GET a");
            assertEquals("+OK", client.say("client reads local"));
            client.say("GET a");
            assertEquals("+OK", client.say("CLIENT READS Linearizable"));
            client.say("GET a");
            assertEquals("+OK", client.say("CLIENT READS DEFAULT"));
            assertEquals("local", client.say("CLIENT READS"));
            client.say("GET a");
            client.say("CLIENT READS LEASE");
            assertEquals("+RESET", client.say("RESET"));
            client.say("GET a");
            assertEquals("linearizable", other.say("CLIENT READS"));
            assertEquals(List.of("Lease", "Lease", "Local", "Linearizable", "Local",
                    "Linearizable"), node.asked());
            assertEquals("-ERR CLIENT READS is LINEARIZABLE, LEASE, LOCAL or DEFAULT, got 'fast'",
                    client.say("CLIENT READS fast"));
            assertEquals("-ERR wrong number of arguments for 'client|reads' command",
                    client.say("CLIENT READS LOCAL LEASE"));
        }
    }

    @Test
    void readonlyMakesReadsLocal_untilReadwrite() throws Exception {
        try (var node = RealNode.with().socketLoops(0).start(); var client = node.connect()) {
            client.say("GET a");
            assertEquals("+OK", client.say("READONLY"));
            client.say("GET a");
            assertEquals("+OK", client.say("READWRITE"));
            client.say("GET a");
            assertEquals(List.of("Linearizable", "Local", "Linearizable"),
                    node.asked());
        }
    }
}
