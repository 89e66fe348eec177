package org.bellwether.server;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.stream.Collectors;
import org.bellwether.api.Address;
import org.bellwether.server.config.Endpoints;
import org.bellwether.server.directory.NodeDirectory;
import org.jspecify.annotations.Nullable;

/// Finds the ports of an insecure cluster on which other machines can bypass the Redis password.
final class UnprotectedPorts {
    private UnprotectedPorts() {}

    /// Returns the warning that applies until the cluster requires authentication, or null.
    /// Resolves host names, so it may block.
    static @Nullable String warning(NodeDirectory directory, Endpoints endpoints) {
        if (endpoints.resp().stream().allMatch(each -> each.config().password() == null))
            return null;
        var ports = new LinkedHashMap<String, Address>();
        ports.put("http", directory.http());
        ports.put("peer", directory.peer());
        endpoints.frontEnds().forEach(port -> ports.put(port.protocol(), port.address()));
        var reachable = ports.entrySet().stream().filter(port -> isReachable(port.getValue()))
                .map(port -> "--" + port.getKey() + " " + port.getValue())
                .collect(Collectors.joining(", "));
        if (reachable.isEmpty()) return null;
        return ("the password protects only the Redis ports of %s, and all keys are open on %s;"
                + " start the nodes with --resp-plain, then run `bell secure` and"
                + " `bell secure --require`").formatted(directory.self().name(), reachable);
    }

    private static boolean isReachable(Address address) {
        var host = new InetSocketAddress(address.host(), address.port()).getAddress();
        return address.port() != 0 && (host == null || !host.isLoopbackAddress());
    }
}
