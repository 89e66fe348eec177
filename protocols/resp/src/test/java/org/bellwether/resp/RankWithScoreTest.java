package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RankWithScoreTest {
    private RealNode node;
    private RespClient client;

    @BeforeEach
    void start() throws Exception {
        node = new RealNode();
        client = node.connect();
        assertEquals(3L, client.say("ZADD z 1 a 2.5 b 3 c"));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.close();
    }

    @Test
    void replyHasTheRankAndTheScore() throws Exception {
        assertEquals(List.of(1L, "2.5"), client.say("ZRANK z b WITHSCORE"));
        assertEquals(List.of(2L, "1"), client.say("ZREVRANK z a withscore"));
        assertEquals(List.of(2L, "3"),
                client.eval("return redis.call('ZRANK', 'z', 'c', 'WITHSCORE')"));
        assertEquals("-ERR syntax error", client.say("ZRANK z b WITHSCORES"));
        assertEquals("-ERR wrong number of arguments for 'zrank' command",
                client.say("ZRANK z b WITHSCORE x"));
    }

    @Test
    void inATransaction_itSeesTheWritesBeforeIt() throws Exception {
        client.say("MULTI");
        client.say("ZADD z 0.5 c");
        client.say("ZRANK z c WITHSCORE");
        client.say("SET k v");
        assertEquals(List.of(0L, List.of(0L, "0.5"), "+OK"), client.say("EXEC"));
        assertEquals("v", client.say("GET k"));
    }

    private Object execWithLargeString() throws IOException {
        assertEquals(2L << 20, client.say("SETRANGE long " + ((2 << 20) - 1) + " v"));
        client.say("MULTI");
        client.say("SET k v");
        client.say("GET long");
        client.say("ZRANK z c WITHSCORE");
        return client.say("EXEC");
    }

    @Test
    void transactionHasTheUsualLimits() throws Exception {
        assertEquals(List.of("+OK", "\0".repeat((2 << 20) - 1) + "v", List.of(2L, "3")),
                execWithLargeString());
    }

    @Test
    void missingMemberIsAMissingArray() throws Exception {
        var missingArray = client.say("LPOP absent 2");
        assertEquals(missingArray, client.say("ZRANK z x WITHSCORE"));
        assertEquals(missingArray, client.say("ZREVRANK absent x WITHSCORE"));
    }
}
