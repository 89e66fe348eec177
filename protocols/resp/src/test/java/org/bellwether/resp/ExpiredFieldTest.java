package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A read that begins after a field has expired does not find it, even before the leader's next entry.
@Timeout(120)
class ExpiredFieldTest extends NodeFixture {
    /// The leader writes that entry at its next tick, so a single attempt could come too late.
    private static final int ATTEMPTS = 8;
    private static final Duration LIFETIME = Duration.ofMillis(5);

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            HGET|h|ends                                                ; null
            HLEN|h                                                     ; 1
            HGETALL|h                                                  ; [stays, 1]
            HSCAN|h|0                                                  ; [0, [stays, 1]]
            HTTL|h|FIELDS|1|ends                                       ; [-2]
            EVAL_RO|return redis.call('hlen', 'h')|0                   ; 1
            EVAL_RO|redis.call('keys', '*') return redis.call('hlen', 'h')|0 ; 1
            """)
    void expiredFieldIsNotRead(String request, String reply) throws Exception {
        client.say("HSET h stays 1");
        for (int i = 0; i < ATTEMPTS; i++) {
            assertEquals(1L, client.say("HSETEX h PX " + LIFETIME.toMillis() + " FIELDS 1 ends 2"));
            // The node's clocks count whole milliseconds.
            Thread.sleep(LIFETIME.plusMillis(2));
            assertEquals(reply, client.call(request.split("\\|", -1)).toString());
        }
    }
}
