package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests keyspace notifications.
@Timeout(120)
class KeyspaceEventsTest {
    /// All commands that change a key, and some that do not.
    private static final List<String> LINES = List.of("SET a 1", "INCR a", "DECRBY a 3",
            "INCRBYFLOAT a 1.5", "APPEND a x", "SETRANGE a 0 y", "SET b 1 EX 100", "EXPIRE a 100",
            "PERSIST a", "PERSIST a", "EXPIRE a 100 XX", "PEXPIREAT b 1", "DEL a none", "DEL none",
            "MSET c 1 d 2", "RENAME c e", "COPY e f", "GETDEL f", "GETEX e PX 100000", "GETEX e",
            "SETNX e 1", "GETSET e 2", "SETEX g 100 v", "SET g v KEEPTTL", "EXPIRE g -1",
            "MSETNX h 1 i 2",
            "MSETNX h 1 j 2", "FLUSHALL", "SET last 1");
    private static final List<Object> LAST = List.of("pmessage", "__key*", "__keyevent@0__:set",
            "last");

    private static List<Object> told(RespClient listener, RespClient speaker) throws IOException {
        assertEquals("+OK", speaker.say("CONFIG SET notify-keyspace-events KEA"));
        assertEquals(List.of("psubscribe", "__key*", 1L), listener.say("PSUBSCRIBE __key*"));
        for (var line : LINES)
            speaker.say(line);
        var told = new ArrayList<>();
        while (told.isEmpty() || !told.getLast().equals(LAST))
            told.add(listener.read());
        return told;
    }

    private static List<Object> toldHere() throws Exception {
        try (var node = new RealNode();
                var listener = node.connect();
                var speaker = node.connect()) {
            return told(listener, speaker);
        }
    }

    @Test
    @NeedsRedis
    void eventsAreThoseOfRedis(@TempDir Path dir) throws Exception {
        try (var redis = new RealRedis(dir);
                var listener = redis.connect();
                var speaker = redis.connect()) {
            assertEquals(told(listener, speaker), toldHere());
        }
    }

    /// The row of the expired key still exists and is overwritten.
    @ParameterizedTest
    @CsvSource({"SET a 2, set", "INCR a, incrby"})
    void expiredEventPrecedesTheNextSet(String write, String event) throws Exception {
        try (var node = new RealNode();
                var listener = node.connect();
                var speaker = node.connect()) {
            speaker.say("CONFIG SET notify-keyspace-events K$x");
            listener.say("SUBSCRIBE __keyspace@0__:a");
            speaker.say("SET a 1 PX 50");
            node.hold();
            speaker.line(write);
            node.awaitHeld(1);
            // The blocked loop cannot remove the key before it has the write.
            node.store(it -> {
                long end = it.real.clusterMillis() + 50;
                Await.eagerly("the expiry", () -> it.real.clusterMillis() > end);
                it.letGo();
                return true;
            });
            for (var each : List.of("set", "expired", event))
                assertEquals(List.of("message", "__keyspace@0__:a", each), listener.read());
        }
    }

    @Test
    void onlySelectedEventsArePublished() throws Exception {
        try (var node = new RealNode();
                var listener = node.connect();
                var speaker = node.connect()) {
            listener.say("PSUBSCRIBE *");
            speaker.say("SET a 1");
            assertEquals("+OK", speaker.say("CONFIG SET notify-keyspace-events Ex"));
            speaker.say("SET a 1");
            assertEquals("+OK", speaker.say("CONFIG SET notify-keyspace-events Kg$"));
            assertEquals(List.of("notify-keyspace-events", "g$K"),
                    speaker.say("CONFIG GET notify-keyspace-events"));
            speaker.say("DEL a");
            assertEquals(List.of("pmessage", "*", "__keyspace@0__:a", "del"), listener.read());
            assertEquals("+OK", speaker.say("CONFIG SET notify-keyspace-events K"));
            speaker.say("SET a 1");
            speaker.say("PUBLISH end 1");
            assertEquals(List.of("pmessage", "*", "end", "1"), listener.read());
            assertEquals("-ERR CONFIG SET failed (possibly related to argument"
                    + " 'notify-keyspace-events') - Invalid event class character. Use"
                    + " 'Ag$lszhxetdmnKE'.", speaker.say("CONFIG SET notify-keyspace-events q"));
        }
    }
}
