package org.bellwether.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class PeerResolverTest {
    private static final InetAddress A = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress B = InetAddress.ofLiteral("127.0.0.2");

    private volatile CompletableFuture<List<InetAddress>> answer = new CompletableFuture<>();
    private final PeerResolver resolver = new PeerResolver(() -> answer.join(), Runnable::run);

    private @Nullable InetAddress nextOf(InetAddress... found) {
        answer = CompletableFuture.completedFuture(List.of(found));
        return resolver.next().join().address();
    }

    @Test
    void allAddressesAreTried_inWhateverOrderDnsReturnsThem() {
        assertEquals(List.of(A, A, B, B, A), Arrays.asList(nextOf(A, B), nextOf(B, A), nextOf(A, B),
                nextOf(A, B), nextOf(A, B)));
    }

    @Test
    void workingAddressOutlastsAnOutageOfDns_butNotANewAddress() {
        assertEquals(A, nextOf(A));
        assertNull(nextOf());
        assertEquals(A, nextOf(A));
        resolver.onAccepted();
        assertEquals(A, nextOf(B, A));
        assertEquals(B, nextOf(B));
        assertEquals(A, nextOf());
    }

    @Test
    void hangingLookupDoesNotBlockTheWorkingAddress() {
        assertEquals(A, nextOf(A));
        resolver.onAccepted();
        answer = new CompletableFuture<>();
        assertEquals(new PeerResolver.DialTarget(A, false), resolver.next().join());
        answer.complete(List.of(B));
        assertEquals(B, resolver.next().join().address());
    }
}
