package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests transactions of clients that do not wait for replies.
@Timeout(120)
class TransactionTest extends NodeFixture {
    private static final String ABORTED = "-EXECABORT Transaction discarded because of previous errors.";

    @Override
    RealNode newNode() throws Exception {
        return RealNode.forClusterClients();
    }

    private void assertExecFailsAfter(String error) throws Exception {
        client.raw("MULTI\r\nSET k c\r\nEXEC\r\n");
        var refusal = (String) client.read();
        assertTrue(refusal.startsWith(error), refusal);
        assertEquals("+OK", client.read());
        assertEquals("+QUEUED", client.read());
        assertEquals(ABORTED, client.read());
        assertEquals("null", client.say("GET k"));
        assertEquals("+OK", client.say("MULTI"));
        assertEquals(List.of(), client.say("EXEC"),
                "the failure must not affect the next transaction");
    }

    @Test
    void execFailsAfterAWatchOfTooManyKeys() throws Exception {
        int keys = Limits.DEFAULT.batchCommandsMax() + 1;
        client.raw("*" + (keys + 1) + "\r\n$5\r\nWATCH\r\n" + IntStream.range(0, keys)
                .mapToObj(i -> "$5\r\n%05d\r\n".formatted(i)).collect(Collectors.joining()));
        assertExecFailsAfter("-ERR more than");
    }

    @Test
    void execFailsAfterAWatchThatCouldNotRead() throws Exception {
        node.store(it -> {
            it.holds = true;
            it.outcome = new Outcome.Overloaded(Busy.FULL, "too much waits");
            return it;
        });
        client.line("WATCH k");
        node.awaitHeld(1);
        node.store(it -> {
            it.letGo();
            it.outcome = null;
            return it;
        });
        assertExecFailsAfter("-TRYAGAIN");
    }

    @Test
    void execFailsAfterARedirectedWatch() throws Exception {
        node.cluster(it -> it.leads = false);
        client.line("WATCH k").line("PING");
        var moved = (String) client.read();
        assertTrue(moved.startsWith("-MOVED"), moved);
        assertEquals("+PONG", client.read());
        node.cluster(it -> it.leads = true);
        assertEquals("+OK", client.say("MULTI"));
        assertEquals("+QUEUED", client.say("SET k c"));
        assertEquals(ABORTED, client.say("EXEC"));
    }

    private static final String[] HEARD = {"message", "ch", "m"};

    private boolean isAlone(RespClient last) {
        try {
            return ((String) last.say("CLIENT LIST")).lines().count() == 2;
        } catch (IOException broken) {
            throw new AssertionError(broken);
        }
    }

    @Test
    void publishRunsWithTheWrite_evenIfTheClientDisconnects() throws Exception {
        try (var listener = node.connect(); var other = node.connect()) {
            listener.say("SUBSCRIBE ch");
            node.hold();
            client.raw("MULTI\r\nINCR n\r\nSUBSCRIBE ch\r\nPUBLISH ch m\r\nEXEC\r\n");
            node.awaitHeld(1);
            client.reset();
            Await.eagerly("the end of the client", () -> isAlone(other));
            node.letGo();
            assertEquals(List.of(HEARD), listener.read());
            assertEquals("1", other.say("GET n"));
            assertEquals(List.of("ch", 1L), other.say("PUBSUB NUMSUB ch"));
        }
    }

    /// A message must not announce a write that may never be applied.
    @Test
    void nothingIsPublishedIfTheOutcomeIsUnknown() throws Exception {
        try (var listener = node.connect()) {
            listener.say("SUBSCRIBE ch");
            client.say("MULTI");
            client.say("INCR n");
            client.say("PUBLISH ch lost");
            node.store(it -> it.outcome = new Outcome.Unknown("the leader was lost"));
            assertEquals("-UNKNOWN the leader was lost; it may have happened or may yet",
                    client.say("EXEC"));
            client.say("PUBLISH ch m");
            assertEquals(List.of(HEARD), listener.read());
        }
    }

    @Test
    void unwatchAndDiscardResetAFailedWatch() throws Exception {
        for (var forget : List.of("UNWATCH", "DISCARD")) {
            node.store(it -> it.outcome = new Outcome.Overloaded(Busy.FULL, "too much waits"));
            client.say("WATCH k");
            node.store(it -> {
                it.outcome = null;
                return it;
            });
            if (forget.equals("DISCARD")) client.say("MULTI");
            assertEquals("+OK", client.say(forget));
            client.say("MULTI");
            client.say("SET k " + forget);
            assertEquals(List.of("+OK"), client.say("EXEC"));
        }
    }
}
