package org.bellwether.server.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.transport.Ports;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClaimTest {
    private static final Claim CLAIM = new Claim(new ClusterId(new UUID(1, 2)), "n1",
            new Address("::1", 7401));

    @Test
    void onlyAWholeClaimIsRead() {
        byte[] whole = CLAIM.encode();
        assertEquals(CLAIM, Claim.decode(whole));
        for (int length = 0; length < whole.length; length++)
            assertNull(Claim.decode(Arrays.copyOf(whole, length)));
        assertNull(Claim.decode("CLAIM none n1 host:1\n".getBytes(US_ASCII)));
    }

    @Test
    void bareConnectionsNeitherCountNorHideAClaim() throws IOException {
        var port = new Address("127.0.0.1", Ports.row(1));
        assertNull(listenWhileSending(port, "Can you hear me?\n".getBytes(US_ASCII)));
        Claim heard = null;
        // A busy machine may miss the short time.
        while (heard == null)
            heard = listenWhileSending(port, CLAIM.encode());
        assertEquals(CLAIM, heard);
    }

    private static @Nullable Claim listenWhileSending(Address port, byte[] bytes)
            throws IOException {
        var sender = Thread.ofVirtual().start(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                try (var _ = new Socket(port.host(), port.port());
                        var sending = new Socket(port.host(), port.port())) {
                    sending.getOutputStream().write(bytes);
                } catch (IOException notOpen) {
                    // The next attempt follows.
                }
                LockSupport.parkNanos(10_000_000);
            }
        });
        try {
            return ClaimListener.listen(port);
        } finally {
            sender.interrupt();
        }
    }
}
