package org.bellwether.resp.config;

import java.net.InetAddress;
import java.util.List;

/// From where clients reach a port, as with Redis's `bind` and `protected-mode`.
///
/// A wildcard stands for the addresses of its own IP version. Java's wildcard socket accepts both
/// versions, so the port closes the connections that it does not [cover][#covers].
///
/// @param addresses   of this machine; empty for the one address on which the port is opened
/// @param isProtected whether only clients on loopback are served
public record NetworkReach(List<InetAddress> addresses, boolean isProtected) {
    public static final NetworkReach DEFAULT = new NetworkReach(List.of(), false);

    /// Returns the address on which the port is opened first, and which it advertises.
    public InetAddress host() {
        if (hasWildcard()) return InetAddress.ofLiteral("0.0.0.0");
        return addresses.stream().filter(each -> !each.isLoopbackAddress()).findFirst()
                .orElse(addresses.getFirst());
    }

    /// Returns the addresses that need a socket beside that of [#host].
    public List<InetAddress> otherHosts() {
        return addresses.stream().filter(each -> !hasWildcard() && !each.equals(host())).toList();
    }

    /// Whether clients may connect to this address of the machine.
    public boolean covers(InetAddress local) {
        return addresses.isEmpty() || addresses.stream().anyMatch(each -> each.equals(local)
                || (each.isAnyLocalAddress() && each.getClass() == local.getClass()));
    }

    private boolean hasWildcard() {
        return addresses.stream().anyMatch(InetAddress::isAnyLocalAddress);
    }
}
