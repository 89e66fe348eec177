package org.bellwether.server.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses the IP address for each attempt to dial a host name. It tries all addresses of the name,
/// and the last working one while DNS fails. Used on the loop, for one attempt at a time.
final class PeerResolver {
    private static final Duration LOOKUP_WAIT_MAX = Duration.ofSeconds(2);
    /// A plain attempt must reach the address at which the attempt with TLS has just failed.
    private static final int ATTEMPTS_PER_ADDRESS = 2;

    private final Supplier<List<InetAddress>> dns;
    private final Executor loop;
    private final Set<InetAddress> tried = new HashSet<>();
    /// A slow lookup outlasts its attempt, and serves a later one.
    private @Nullable CompletableFuture<List<InetAddress>> lookup;
    private @Nullable InetAddress current;
    private @Nullable InetAddress lastWorking;
    private int attempts;

    /// @param address    null if none is known
    /// @param isResolved false if the lookup has failed, or is late
    record DialTarget(@Nullable InetAddress address, boolean isResolved) {}

    /// @param dns blocks, and returns no address if it fails
    PeerResolver(Supplier<List<InetAddress>> dns, Executor loop) {
        this.dns = dns;
        this.loop = loop;
    }

    static List<InetAddress> lookUp(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }

    /// Completes on the loop.
    CompletableFuture<DialTarget> next() {
        if (lookup == null) lookup = CompletableFuture.supplyAsync(dns, Thread::startVirtualThread);
        var running = lookup;
        var awaited = lastWorking == null
                ? running
                : running.copy().completeOnTimeout(List.of(), LOOKUP_WAIT_MAX.toMillis(),
                        TimeUnit.MILLISECONDS);
        return awaited.thenApplyAsync(_ -> {
            if (running.isDone()) lookup = null;
            var found = running.getNow(List.of());
            current = found.isEmpty() ? lastWorking : choose(found);
            return new DialTarget(current, !found.isEmpty());
        }, loop);
    }

    /// DNS may return the addresses in another order each time.
    private InetAddress choose(List<InetAddress> found) {
        if (current != null && found.contains(current)) {
            if (attempts++ < ATTEMPTS_PER_ADDRESS) return current;
            tried.add(current);
        }
        tried.retainAll(found);
        if (tried.containsAll(found)) tried.clear();
        attempts = 1;
        return found.stream().filter(address -> !tried.contains(address)).findFirst().orElseThrow();
    }

    /// The peer has accepted a link at the last address.
    void onAccepted() {
        lastWorking = current;
        attempts = 0;
        tried.clear();
    }
}
