package org.bellwether.frontend.tls;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/// A TLS handshake in memory. A library accepts some keys that it cannot sign with, and only a
/// handshake shows that.
final class TrialHandshake {
    /// Above the longest chain of certificates that Java's client takes.
    private static final int BUFFER_BYTES = 256 * 1024;
    private static final int STEPS_MAX = 200;

    private TrialHandshake() {}

    /// @throws SSLException if a client that trusts the certificate cannot connect
    static void perform(SslContext ofServer) throws SSLException {
        var allocator = UnpooledByteBufAllocator.DEFAULT;
        var client = SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null).build().newEngine(allocator);
        var server = ofServer.newEngine(allocator);
        try {
            var toServer = ByteBuffer.allocate(BUFFER_BYTES);
            var toClient = ByteBuffer.allocate(BUFFER_BYTES);
            var content = ByteBuffer.allocate(BUFFER_BYTES);
            client.beginHandshake();
            for (int i = 0; i < STEPS_MAX; i++) {
                step(client, toClient, toServer, content);
                // The client has verified the server's signature by then.
                if (client.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) return;
                step(server, toServer, toClient, content);
            }
            throw new SSLException("the handshake does not end");
        } finally {
            ReferenceCountUtil.release(server);
        }
    }

    private static void step(SSLEngine engine, ByteBuffer received, ByteBuffer sent,
            ByteBuffer content) throws SSLException {
        engine.unwrap(received.flip(), content.clear());
        received.compact();
        for (var task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask())
            task.run();
        engine.wrap(ByteBuffer.allocate(0), sent);
    }
}
