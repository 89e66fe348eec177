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
    @Test
    void consecutiveWritesStartTogether_andLaterReadsWait() throws Exception {
        try (var node = new FakeNode(); var client = node.connect()) {
            node.hold();
            client.line("SET a 1").line("SET b 2").line("GET a").line("PING").line("GET b")
                    .line("DEL a").line("GET a");
            node.awaitHeld(2);
            assertEquals(List.of("Put", "Put"), node.store(it -> List.copyOf(it.asked)));
            node.letGo();
            var replies = List.<Object>of("+OK", "+OK", "1", "+PONG", "2", 1L, "null");
            for (var reply : replies)
                assertEquals(reply, client.read());
        }
    }

    @Test
    void repliesKeepTheOrderOfTheRequests() throws Exception {
        try (var node = FakeNode.withoutSocketLoops(); var client = node.connect()) {
            client.line("MSET a 1 b 2 c 3");
            assertEquals("+OK", client.read());
            node.hold();
            client.line("GET a").line("MGET b c").line("GET c");
            node.awaitHeld(3);
            node.store(it -> {
                it.letGoBackwards();
                return true;
            });
            assertEquals("1", client.read());
            assertEquals(List.of("2", "3"), client.read());
            assertEquals("3", client.read());
        }
    }

    @Test
    void writeWaitsForEarlierReads() throws Exception {
        try (var node = new FakeNode(); var client = node.connect()) {
            node.hold();
            client.line("GET a").line("SET a 1").line("GET a");
            node.awaitHeld(1);
            node.letGo();
            assertEquals("null", client.read());
            assertEquals("+OK", client.read());
            assertEquals("1", client.read());
        }
    }

    @Test
    void localReadSeesEverythingThatTheClientHasSeen() throws Exception {
        try (var node = FakeNode.withoutSocketLoops(new RespConfig(Consistency.LOCAL, null, false),
                FakeNode.BOUNDS);
                var client = node.connect()) {
            client.say("SET a 1");
            client.say("SET a 2");
            node.store(it -> it.appliedHere = new Revision(1));
            client.say("GET a");
            node.store(it -> it.appliedHere = new Revision(2));
            client.say("GET a");
            assertEquals(List.of("Put", "Put", "AtLeast", "Local"),
                    node.store(it -> List.copyOf(it.asked)));
        }
    }

    /// Otherwise their timeouts would add up.
    @Test
    void requestsBehindALeaderTimeoutFailAtOnce() throws Exception {
        try (var node = new FakeNode(); var client = node.connect()) {
            node.store(it -> {
                it.hasLeader = false;
                it.leaderServes = false;
                it.outcome = new Outcome.Overloaded(Busy.NO_LEADER, "none was found");
                return true;
            });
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
            node.store(it -> it.leaderServes = true);
            assertEquals(List.of("+OK", waited, waited),
                    client.sayAll("CLIENT READS DEFAULT; GET a; SET a 1"));
            assertEquals(
                    List.of("Linearizable", "Put", "Linearizable", "Local", "Linearizable", "Put"),
                    node.store(it -> List.copyOf(it.asked)));
        }
    }

    /// Also if the client always has pending requests.
    @Test
    void requestsWaitAgainAfterTheNextLossOfTheLeader() throws Exception {
        try (var node = new FakeNode(); var client = node.connect()) {
            node.store(it -> {
                it.leaderServes = false;
                it.holds = true;
                it.outcome = new Outcome.Overloaded(Busy.NO_LEADER, "none was found");
                return true;
            });
            client.lines("KEYS *; GET a; SET b 1; GET b");
            Await.eagerly("a held request", () -> node.held() > 0);
            // There is a leader when the second request starts, ...
            node.store(it -> {
                it.letGo();
                it.leaderServes = true;
                it.holds = true;
                return true;
            });
            assertEquals("-CLUSTERDOWN none was found; nothing happened", client.read());
            Await.eagerly("a held request", () -> node.held() > 0);
            // ... and none when the third one does.
            node.store(it -> {
                it.leaderServes = false;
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
        try (var node = FakeNode.withoutSocketLoops(); var client = node.connect()) {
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
        try (var node = new FakeNode(new RespConfig(Consistency.LOCAL, null, false),
                FakeNode.BOUNDS);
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
        try (var node = FakeNode.withoutSocketLoops(new RespConfig(Consistency.LEASE, null, false),
                FakeNode.BOUNDS);
                var client = node.connect()) {
            client.say("GET a");
            client.say("MGET a b");
            assertEquals("lease", client.say("CLIENT READS"));
            assertEquals(List.of("Lease", "Lease"),
                    node.store(it -> List.copyOf(it.asked)));
        }
    }

    /// `CLIENT READS` overrides the default of the port and `READONLY`.
    @Test
    void clientChoosesTheConsistencyOfItsReads() throws Exception {
        try (var node = FakeNode.withoutSocketLoops();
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
                    "Linearizable"), node.store(it -> List.copyOf(it.asked)));
            assertEquals("-ERR CLIENT READS is LINEARIZABLE, LEASE, LOCAL or DEFAULT, got 'fast'",
                    client.say("CLIENT READS fast"));
            assertEquals("-ERR wrong number of arguments for 'client|reads' command",
                    client.say("CLIENT READS LOCAL LEASE"));
        }
    }

    @Test
    void readonlyMakesReadsLocal_untilReadwrite() throws Exception {
        try (var node = FakeNode.withoutSocketLoops(); var client = node.connect()) {
            client.say("GET a");
            assertEquals("+OK", client.say("READONLY"));
            client.say("GET a");
            assertEquals("+OK", client.say("READWRITE"));
            client.say("GET a");
            assertEquals(List.of("Linearizable", "Local", "Linearizable"),
                    node.store(it -> List.copyOf(it.asked)));
        }
    }
}
