package org.bellwether.server.config;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.bellwether.api.Address;
import org.bellwether.frontend.connections.BindFailures;

/// Checks whether this node can listen on an address.
public final class ListenCheck {
    private ListenCheck() {}

    /// @throws StartException if a port is in use, or this machine does not have the address
    public static void refuseIfTaken(ServerConfig config) throws StartException {
        if (config.http() != null) refuseIfTaken("HTTP", config.http());
        if (config.peer() != null) refuseIfTaken("peer", config.peer());
        for (var resp : config.endpoints().resp())
            refuseIfTaken("RESP", resp.address());
        for (var port : config.endpoints().frontEnds())
            refuseIfTaken(port.protocol(), port.address());
    }

    private static void refuseIfTaken(String what, Address address) throws StartException {
        try {
            requireFree(address);
        } catch (IOException failed) {
            throw new StartException("cannot listen on " + address + " (" + what + "): "
                    + BindFailures.reason(failed), failed);
        }
    }

    /// Opens the port for a moment.
    ///
    /// @throws IOException if the port is in use, or this machine does not have the address
    public static void requireFree(Address address) throws IOException {
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(address.host(), address.port()));
        }
    }

}
