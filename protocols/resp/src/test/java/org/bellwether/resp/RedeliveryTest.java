package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the confirmation and return of pops on one real node.
@Timeout(120)
class RedeliveryTest {
    private RealNode node;
    private RespClient admin;

    @BeforeEach
    void start() throws Exception {
        node = new RealNode();
        admin = node.connect();
        Await.eagerly("the rules", () -> "+OK".equals(ask("CONFIG SET redeliver-prefixes q")));
    }

    @AfterEach
    void stop() throws Exception {
        admin.close();
        node.close();
    }

    private String ask(String line) {
        try {
            return String.valueOf(admin.say(line));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void awaitPops(int kept, int confirmed, int returned) {
        var lines = List.of("redelivery_kept_pops:" + kept,
                "redelivery_confirmed_pops:" + confirmed, "redelivery_returned_pops:" + returned);
        Await.eagerly(lines.toString(),
                () -> ask("INFO stats").lines().toList().containsAll(lines));
    }

    @Test
    void onlyPopsWithElementsNeedAConfirmation() throws IOException {
        for (var line : List.of("SELECT 2", "RPUSH q 1 2 3 4 5 6 7 8 9", "RPUSH other 1",
                "LPOP other", "MULTI", "LPOP q", "EXEC", "LPOP q 0", "LPOP q", "RPOP q 2",
                "LMPOP 2 x q LEFT", "BLPOP x q 0", "BRPOP q 0", "BLMPOP 0 1 q LEFT COUNT 5",
                "LPOP q", "BLPOP q 0.01"))
            admin.say(line);
        awaitPops(0, 7, 0);
        assertEquals("0", ask("DBSIZE"));
    }

    @Test
    void aReplyThatCannotBeSentReturnsItsElement_andWakesAWorker() throws IOException {
        var job = "j".repeat(16 << 20);
        admin.call("RPUSH", "q", job);
        try (var dying = node.connect(); var waiting = node.connect()) {
            dying.line("BRPOP q 0");
            awaitPops(1, 0, 0);
            assertEquals("0", ask("DBSIZE"));
            assertEquals("[0, []]", ask("SCAN 0"));
            waiting.line("BRPOP q 0");
            dying.reset();
            assertTrue(List.of("q", job).equals(waiting.read()));
            waiting.say("RPOP q");
            awaitPops(0, 1, 1);
        }
    }

    @Test
    void aWaitingClientOfCeleryThatLeavesOrIsKilledIsNoFailure() throws IOException {
        try (var leaving = node.connect(); var killed = node.connect()) {
            var id = killed.say("CLIENT ID");
            for (var celery : List.of(leaving, killed))
                celery.send("BRPOP", "mail", "mail\u0006\u00163", "0");
            Await.eagerly("two waits", () -> ask("INFO clients").contains("blocked_clients:2"));
            leaving.endOutput().assertEnded();
            assertEquals("1", ask("CLIENT KILL ID " + id));
        }
        ask("RPUSH q job");
        try (var worker = node.connect()) {
            worker.say("EXISTS unacked_index");
            assertEquals("job", worker.say("RPOP q"));
        }
        Await.eagerly("a decision",
                () -> ask("INFO stats").matches("(?s).*_(confirmed|returned)_pops:1.*"));
        assertEquals("0", ask("LLEN q"));
    }

    @Test
    void aClientThatHasClosedItsSideTakesNothing() throws IOException {
        ask("RPUSH q a b");
        ask("CLIENT PAUSE 500 WRITE");
        try (var gone = node.connect()) {
            gone.line("RPOP q").endOutput().assertEnded();
        }
        awaitPops(0, 0, 1);
        assertEquals("[a, b]", ask("LRANGE q 0 -1"));
    }

    @Test
    void sortedSetPopsScriptsAndTransactionsReturnWhatTheirClientMisses() throws IOException {
        for (var line : List.of("CONFIG SET redeliver-all yes", "ZADD due 1 a 2 b 3 c",
                "RPUSH batch d e", "SET token secret", "CLIENT PAUSE 500 WRITE"))
            ask(line);
        try (var gone = node.connect()) {
            gone.line("EVAL return(redis.call('GETDEL','token')) 0").line("ZPOPMAX due")
                    .line("EVAL return{redis.call('ZRANGE','due',0,0),redis.call('ZREM','due','a')} 0")
                    .line("MULTI").line("LRANGE batch 0 -1").line("DEL batch").line("EXEC")
                    .endOutput();
            assertEquals("secret", gone.read());
            awaitPops(0, 0, 3);
        }
        assertEquals("[a, 1, b, 2, c, 3]", ask("ZRANGE due 0 -1 WITHSCORES"));
        assertEquals("[d, e]", ask("LRANGE batch 0 -1"));
        assertEquals("0", ask("EXISTS token"));
    }

    @Test
    void atTheLimitOfBytesAPopRunsWithoutProtection_andIsCounted() throws IOException {
        admin.call("RPUSH", "q", "a", "b", "j".repeat(16 << 20));
        ask("CONFIG SET maxmemory 60mb");
        try (var stalled = node.connect()) {
            stalled.line("RPOP q");
            awaitPops(1, 0, 0);
            assertEquals("a", ask("LPOP q"));
            assertEquals("[q, b]", ask("BLPOP q 0"));
            assertTrue(ask("INFO stats").contains("redelivery_unprotected_pops:2\r"));
        }
    }

    @Test
    void queuesAreNeverEvicted() throws IOException {
        ask("RPUSH q " + "j".repeat(9_000));
        ask("RPUSH other a");
        ask("SET q:string a");
        ask("CONFIG SET maxmemory 1000 maxmemory-policy allkeys-lrm");
        Await.eagerly("evictions", () -> ask("EXISTS other q:string").equals("0"));
        assertEquals("1", ask("LLEN q"));
    }
}
