package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Several databases and types together. [DifferentialTest] compares the commands on strings in databases with Redis.
@Timeout(60)
class DatabasesTest extends NodeFixture {

    private void run(String... lines) throws Exception {
        for (var line : lines)
            assertTrue(!client.say(line).toString().startsWith("-"), line);
    }

    @Test
    void selectInTransactionCountsForLaterCommands_andOnlyIfItRuns() throws Exception {
        run("MULTI", "SET k zero", "SELECT 1", "SET k one", "SELECT 99", "GET k");
        assertEquals(List.of("+OK", "+OK", "+OK", "-ERR DB index is out of range", "one"),
                client.say("EXEC"));
        run("WATCH k", "SET k changed", "MULTI", "SELECT 0");
        assertEquals("null array", client.say("EXEC"));
        assertTrue(client.say("CLIENT INFO").toString().contains(" db=1 "));
        run("RESET");
        assertEquals("zero", client.say("GET k"));
    }

    @Test
    void scriptBeginsInTheClientsDatabase_andItsSelectEndsWithIt() throws Exception {
        var script = "redis.call('set','k','a') redis.call('select',3) return redis.call('incr','k')";
        run("SELECT 1", "WATCH k", "MULTI", "SELECT 2");
        client.call("EVAL", script, "0");
        run("GET k");
        assertEquals(List.of("+OK", 1L, "a"), client.say("EXEC"));
        assertEquals("a", client.call("EVAL_RO", "return redis.call('get','k')", "0"));
        client.call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() "
                + script + " end)");
        assertEquals(2L, client.say("FCALL f 0"));
        assertEquals(List.of("# Keyspace", "db2:keys=1,expires=0,avg_ttl=0",
                "db3:keys=1,expires=0,avg_ttl=0"),
                client.say("INFO keyspace").toString().lines().toList());
    }

    @Test
    void watchFailsAfterItsDatabaseWasSwappedOrFlushed() throws Exception {
        for (var command : List.of("PING", "EVAL return(1) 0")) {
            for (var change : List.of("SWAPDB 1 2", "FLUSHDB", "MOVE k 2", "RPUSH k b")) {
                run("FLUSHALL", "SELECT 0", "SET other v", "SELECT 1", "RPUSH k a", "WATCH k",
                        change, "SELECT 0", "MULTI", command);
                assertEquals("null array", client.say("EXEC"), change);
            }
        }
        run("SELECT 1", "WATCH k", "SELECT 0", "SET k v", "FLUSHDB", "MULTI");
        assertEquals(List.of(), client.say("EXEC"));
    }

    @Test
    void scansShowTheKeysOfOneDatabase_andNoBlocks() throws Exception {
        run("SET s v", "RPUSH l" + " element".repeat(2_000), "SELECT 1", "ZADD z 1 m");
        assertEquals(List.of("z"), client.say("KEYS *"));
        assertEquals("z", client.say("RANDOMKEY"));
        run("SELECT 0");
        assertEquals(2L, client.say("DBSIZE"));
        assertEquals(List.of("0", List.of("l", "s")), client.say("SCAN 0"));
        assertEquals(List.of("0", List.of("l")), client.say("SCAN 0 TYPE List"));
        assertEquals(List.of("0", List.of()), client.say("SCAN 0 TYPE zset"));
    }

    @Test
    void readsWithCountedKeysAndKeywordsAreTracked() throws Exception {
        run("HELLO 3", "CLIENT TRACKING ON", "SELECT 5");
        try (var other = node.connect()) {
            other.say("SELECT 5");
            for (var read : List.of("LLEN k", "ZUNION 2 a k", "XREAD COUNT 1 STREAMS a k 0 0")) {
                other.say("DEL k");
                client.say(read);
                other.say("SET k v");
                assertEquals(List.of("push", "invalidate", List.of("k")), client.read(), read);
            }
        }
    }

    @Test
    void clusterPortHasOnlyTheFirstDatabase() throws Exception {
        try (var clustered = RealNode.forClusterClients(); var own = clustered.connect()) {
            for (var line : List.of("SELECT 1", "MOVE k 1", "SWAPDB 0 1", "COPY a b DB 1"))
                assertTrue(own.say(line).toString().endsWith("not allowed in cluster mode"), line);
            assertEquals("+OK", own.say("SELECT 0"));
            assertEquals(0L, own.say("COPY a b DB 0"));
        }
    }
}
