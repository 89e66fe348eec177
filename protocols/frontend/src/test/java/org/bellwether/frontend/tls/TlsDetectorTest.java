package org.bellwether.frontend.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.NodeId;
import org.junit.jupiter.api.Test;

class TlsDetectorTest {
    private static final NodeTls NO_TLS = new NodeTls(new NodeId(new UUID(1, 1)), List.of());

    /// Plain connections are closed when the cluster begins to require TLS. A new one must get its handshake.
    @Test
    void connectionIsPlainOnlyAfterItsFirstByte() {
        var channel = new EmbeddedChannel();
        TlsDetector.addTo(channel, NO_TLS, new byte[0]);
        assertFalse(TlsDetector.isPlain(channel));
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[]{'G'}));
        assertTrue(TlsDetector.isPlain(channel));
        channel.finishAndReleaseAll();
    }
}
