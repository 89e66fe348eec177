package org.bellwether.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.transport.BadFrameException;
import org.junit.jupiter.api.Test;

class HandshakeTest {
    private static final Hello HELLO = new Hello(1, 65_535, TestNode.CLUSTER, TestNode.id(2),
            TestNode.id(3), new Address("127.0.0.1", 7501));

    @Test
    void aHelloIsDecoded() throws BadFrameException {
        assertEquals(Hello.bytes(9), HELLO.encode().length);
        assertEquals(HELLO, Hello.decode(HELLO.encode()));
    }

    @Test
    void everyFlippedBitInAHelloIsDetected() {
        byte[] hello = HELLO.encode();
        for (int bit = 0; bit < hello.length * 8; bit++) {
            hello[bit / 8] ^= (byte) (1 << bit % 8);
            assertThrows(BadFrameException.class, () -> Hello.decode(hello));
            hello[bit / 8] ^= (byte) (1 << bit % 8);
        }
    }

    @Test
    void aHandshakeReplyIsDecoded() throws BadFrameException {
        for (var key : List.of(Bytes.EMPTY, Bytes.utf8("key")))
            assertEquals(HandshakeReply.welcome(key), decode(HandshakeReply.welcome(key).encode()));
        assertEquals(HandshakeReply.refused("no Ämter"),
                decode(HandshakeReply.refused("no Ämter").encode()));
        var lengthy = decode(HandshakeReply.refused("x".repeat(10_000)).encode());
        assertEquals(HandshakeReply.refused("x".repeat(HandshakeReply.REASON_BYTES_MAX)), lengthy);
    }

    @Test
    void everyFlippedBitInAHandshakeReplyIsDetected() {
        byte[] verdict = HandshakeReply.refused("no").encode();
        for (int bit = 0; bit < verdict.length * 8; bit++) {
            verdict[bit / 8] ^= (byte) (1 << bit % 8);
            assertThrows(BadFrameException.class, () -> decode(verdict));
            verdict[bit / 8] ^= (byte) (1 << bit % 8);
        }
    }

    @Test
    void backoffGrowsAndHasJitter() {
        var backoff = new Backoff(new Random(1));
        long longest = Backoff.MAX.toNanos();
        long expected = Backoff.FIRST.toNanos();
        for (int i = 0; i < 20; i++) {
            long nanos = backoff.next().toNanos();
            assertTrue(nanos >= expected / 2 && nanos <= expected, "attempt " + i + ": " + nanos);
            expected = Math.min(longest, expected * 2);
        }
        assertTrue(backoff.next().toNanos() != backoff.next().toNanos());
        backoff.reset();
        assertTrue(backoff.next().compareTo(Backoff.FIRST) <= 0);
    }

    @Test
    void aRepeatedRefusalIsLoggedOncePerInterval() {
        var lines = new ArrayList<String>();
        var warnings = new ConnectionWarnings(lines::add);
        for (int port = 1; port <= 100; port++)
            warnings.warn("here: no", "no to here:" + port);
        warnings.warn("there: no", "no to there:1");
        assertEquals(List.of("no to here:1", "no to there:1"), lines);
    }

    @Test
    void theNumberOfWarningsPerIntervalIsLimited() {
        var lines = new ArrayList<String>();
        var warnings = new ConnectionWarnings(lines::add);
        for (int i = 0; i < 1000; i++)
            warnings.warn("line " + i);
        assertEquals(ConnectionWarnings.LINES_MAX, lines.size());
    }

    private static HandshakeReply decode(byte[] bytes) throws BadFrameException {
        int length = HandshakeReply.bytes(Arrays.copyOf(bytes, HandshakeReply.HEAD_BYTES));
        if (length != bytes.length) throw new BadFrameException("says " + length);
        return HandshakeReply.decode(bytes);
    }
}
