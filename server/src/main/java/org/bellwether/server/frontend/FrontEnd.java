package org.bellwether.server.frontend;

import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.util.function.Function;
import org.bellwether.api.Address;
import org.bellwether.api.KeyValueStore;
import org.bellwether.server.connections.ClientPort;
import org.bellwether.server.security.ClusterSecurity;
import org.bellwether.server.tls.NodeTls;
import org.jspecify.annotations.Nullable;

/// The server of a protocol from another module. All methods except [#bind] are called on the node's loop.
public interface FrontEnd {
    /// The parts of a node that a front end uses.
    record Host(KeyValueStore store, EventLoop loop, ClusterSecurity security, NodeTls tls) {}

    /// Where a front end listens, and how it is made.
    ///
    /// @param protocol   its name in metrics and in `/v1/cluster`, such as `etcd`
    /// @param advertised the address that clients are told; null for `address`
    record Port(String protocol, Address address, @Nullable Address advertised,
            Function<Host, FrontEnd> factory) {}

    ClientPort<?> clientPort();

    /// Opens the port; returns when clients can connect.
    ///
    /// @throws IOException if the port cannot be opened; the message names it
    void bind(Address address, ChannelFactory<? extends ServerChannel> channels) throws IOException;

    /// Accepts no more requests. Those that have arrived are still answered.
    void drain();

    /// Closes the port and all connections.
    void close();
}
