package org.bellwether.server.transport;

import java.util.List;
import java.util.random.RandomGenerator;
import org.bellwether.api.Address;
import org.bellwether.api.Limits;
import org.bellwether.frontend.tls.NodeTls;
import org.bellwether.log.Identity;
import org.jspecify.annotations.Nullable;

/// The settings of a node's links to other nodes.
///
/// @param listen          where this node accepts links; port 0 takes a free port
/// @param advertised      where peers dial it; null for the same address
/// @param random          adds jitter to the pauses between reconnects
/// @param processInfo     the ID and the data directory of this process. If a second process runs as
///                        the same node, its error message shows them
/// @param formerAddresses where peers dialed this node before it moved
/// @param tls             certificates for the links; none in an open cluster
public record PeerSettings(Identity self, Address listen, @Nullable Address advertised,
        Limits limits, RandomGenerator random, String processInfo, List<Address> formerAddresses,
        NodeTls tls) {
    public PeerSettings {
        formerAddresses = List.copyOf(formerAddresses);
    }
}
