package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Ticker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientDescriptorsTest {
    private static final class Idle extends IdleConnection {
        private final boolean hasLoggedIn;

        Idle() {
            this("127.0.0.1", true);
        }

        Idle(String from, boolean hasLoggedIn) {
            super(new EmbeddedChannel() {
                @Override
                protected SocketAddress remoteAddress0() {
                    return new InetSocketAddress(InetAddress.ofLiteral(from), 1);
                }
            });
            this.hasLoggedIn = hasLoggedIn;
        }

        @Override
        public boolean hasLoggedIn() {
            return hasLoggedIn;
        }
    }

    @Test
    void lowLimitAllowsFewerUncountedSockets() {
        assertEquals(16, new ClientDescriptors(256).uncountedMax());
        assertEquals(128, new ClientDescriptors(65_536).uncountedMax());
    }

    @Test
    void allPortsTogetherLeaveDescriptorsToTheNode() {
        var descriptors = new ClientDescriptors(256);
        var http = new ClientPort<Idle>("HTTP clients", 100, 1, Ticker.systemTicker());
        var redis = new ClientPort<Idle>("Redis clients", 1_000, 1, Ticker.systemTicker());
        var memory = new ClientMemory(1, List.of(), Ticker.systemTicker());
        http.share(descriptors, memory);
        redis.share(descriptors, memory);
        assertEquals(100, http.connectionsMax());
        assertEquals(128, redis.connectionsMax());
        var first = new Idle();
        assertTrue(http.add(first));
        for (int i = 1; i < 128; i++)
            assertTrue(redis.add(new Idle()));
        assertFalse(redis.add(new Idle()));
        for (int i = 1; i < 8; i++)
            assertTrue(http.add(new Idle()), "an operator reaches the node");
        assertFalse(http.add(new Idle()));
        http.remove(first);
        http.remove(first);
        assertFalse(redis.add(new Idle()));
        assertTrue(http.add(new Idle()));
        assertEquals(2, redis.refused());
    }

    @Test
    void clientsWithoutALoginCannotKeepOthersOut() {
        var port = new ClientPort<Idle>("HTTP clients", 10, 1, Ticker.systemTicker());
        port.requireLoginIf(() -> true);
        var user = new Idle("127.0.0.2", true);
        var loggingIn = new Idle("127.0.0.3", false);
        assertTrue(port.add(user) && port.add(loggingIn));
        for (int i = 0; i < 1_000; i++)
            assertTrue(port.add(new Idle("127.0.0.2", false)));
        assertTrue(user.channel().isOpen() && loggingIn.channel().isOpen());
        assertTrue(port.connectionCount() <= 10);

        for (int i = 0; i < 9; i++)
            assertTrue(port.add(new Idle("127.0.0.2", true)));
        assertFalse(port.add(new Idle("127.0.0.2", true)), "users are not closed for users");
    }

    @Test
    void nodeNeedsNoMoreThanAThousandDescriptors() {
        assertEquals(512, new ClientDescriptors(1_024).max());
        assertEquals(1_048_576 - 1_024, new ClientDescriptors(1_048_576).max());
    }
}
