package org.bellwether.server;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.bellwether.api.Address;
import org.bellwether.frontend.FrontEnd;
import org.bellwether.frontend.connections.ClientPort;
import org.jspecify.annotations.Nullable;

/// The front ends of one node, which start and stop together. Threads are as in [FrontEnd].
final class FrontEnds {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    private final List<Listener> listeners = new ArrayList<>();

    private record Listener(String protocol, @Nullable Address address, FrontEnd frontEnd) {}

    /// @param protocol its name in metrics
    /// @param address  null to leave its port closed
    void add(String protocol, @Nullable Address address, FrontEnd frontEnd) {
        listeners.add(new Listener(protocol, address, frontEnd));
    }

    /// Returns the ports by the name of their protocol.
    Map<String, ClientPort<?>> ports() {
        var ports = new LinkedHashMap<String, ClientPort<?>>();
        listeners.forEach(each -> ports.put(each.protocol, each.frontEnd.clientPort()));
        return ports;
    }

    List<X509Certificate> clientAuthorities() {
        return listeners.stream().flatMap(each -> each.frontEnd.clientAuthorities().stream())
                .toList();
    }

    int openConnections() {
        return ports().values().stream().mapToInt(ClientPort::openConnections).sum();
    }

    void bind(FrontEnd.Sockets sockets) throws IOException {
        for (var each : listeners)
            if (each.address != null) each.frontEnd.bind(each.address, sockets);
    }

    void forEach(Consumer<FrontEnd> action) {
        listeners.forEach(each -> action.accept(each.frontEnd));
    }

    /// Runs `done` when no connection owes a reply, or after the timeout.
    void awaitReplies(EventLoop loop, Duration timeout, Runnable done) {
        if (!timeout.isPositive() || ports().values().stream().noneMatch(ClientPort::owesReplies)) {
            done.run();
            return;
        }
        var _ = loop.schedule(() -> awaitReplies(loop, timeout.minus(CHECK_INTERVAL), done),
                CHECK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Closes all ports. The future completes when their last replies are sent, or after the timeout.
    CompletableFuture<Void> close(Duration timeout) {
        forEach(FrontEnd::close);
        return CompletableFuture.allOf(ports().values().stream().map(port -> port.closed(timeout))
                .toArray(CompletableFuture[]::new));
    }
}
