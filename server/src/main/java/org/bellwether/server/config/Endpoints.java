package org.bellwether.server.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.api.Member;
import org.bellwether.api.RespAddresses;
import org.bellwether.frontend.FrontEnd;
import org.bellwether.http.BrowserAccess;
import org.bellwether.resp.config.RespConfig;
import org.jspecify.annotations.Nullable;

/// The addresses on which a node listens, and those that others use to reach it, for example behind a
/// port mapping.
///
/// @param http           for HTTP clients; null for the address in the membership
/// @param peer           for other nodes; null for the address in the membership
/// @param advertisedHttp null for the address on which it listens
/// @param advertisedPeer null for the address on which it listens
/// @param resp           for Redis clients: at most one endpoint of each kind
/// @param browsers       what web pages may do with the HTTP API
/// @param frontEnds      for the clients of other protocols
public record Endpoints(@Nullable Address http, @Nullable Address peer,
        @Nullable Address advertisedHttp,
        @Nullable Address advertisedPeer, List<RespEndpoint> resp, BrowserAccess browsers,
        List<FrontEnd.Port> frontEnds) {

    /// An endpoint for Redis clients.
    ///
    /// @param advertised the address that clients are told; null for `address`
    public record RespEndpoint(Address address, @Nullable Address advertised, RespConfig config) {
        /// Returns the address that clients are told. No client can reach `0.0.0.0`, so it is replaced by the
        /// host at which other nodes reach this one.
        ///
        /// @throws StartException if there is no such host either
        public Address publicAddress(Address peer) throws StartException {
            if (advertised != null) return advertised;
            if (!isWildcard(address)) return address;
            if (!isWildcard(peer)) return new Address(peer.host(), address.port());
            throw new StartException("Redis clients cannot connect to " + address
                    + ": set an address at which they reach this node with --advertise-resp"
                    + (config.cluster() ? "-cluster" : "") + " HOST:PORT");
        }
    }

    /// @throws IllegalArgumentException if an address cannot be reached, or this node does not set where it
    ///                                  listens itself
    Endpoints withAdvertised(@Nullable Address newHttp, @Nullable Address newPeer) {
        requireReachable("http", http, newHttp);
        requireReachable("peer", peer, newPeer);
        return new Endpoints(http, peer, newHttp, newPeer, resp, browsers, frontEnds);
    }

    private static void requireReachable(String name, @Nullable Address listen,
            @Nullable Address advertised) {
        if (advertised == null) return;
        if (listen == null) {
            throw new IllegalArgumentException("--advertise-" + name
                    + " is for a node that listens elsewhere: set that address with --" + name);
        }
        if (isWildcard(advertised) || advertised.port() == 0) {
            throw new IllegalArgumentException(
                    "--advertise-" + name + ": no node can be reached at " + advertised);
        }
    }

    /// @throws IllegalArgumentException if there is an endpoint of this kind
    Endpoints withResp(RespEndpoint added) {
        var all = new ArrayList<>(resp);
        for (var endpoint : resp) {
            if (endpoint.config().mode().equals(added.config().mode()))
                throw new IllegalArgumentException("two endpoints for the same Redis clients");
        }
        all.add(added);
        return withResp(all);
    }

    Endpoints withRespConfigs(UnaryOperator<RespConfig> change) {
        return withResp(resp.stream().map(each -> new RespEndpoint(each.address(),
                each.advertised(), change.apply(each.config()))).toList());
    }

    Endpoints withBrowsers(BrowserAccess access) {
        return new Endpoints(http, peer, advertisedHttp, advertisedPeer, resp, access, frontEnds);
    }

    Endpoints withFrontEnd(FrontEnd.Port added) {
        requireReachable(added.protocol(), added.address(), added.advertised());
        return new Endpoints(http, peer, advertisedHttp, advertisedPeer, resp, browsers,
                Stream.concat(frontEnds.stream(), Stream.of(added)).toList());
    }

    /// Returns the address that the clients of each front end are told, by protocol.
    ///
    /// @param publicPeer its host replaces `0.0.0.0`
    public Map<String, Address> frontEndAddresses(Address publicPeer) {
        var all = new TreeMap<String, Address>();
        for (var port : frontEnds) {
            var address = Objects.requireNonNullElse(port.advertised(), port.address());
            all.put(port.protocol(),
                    isWildcard(address) ? new Address(publicPeer.host(), address.port()) : address);
        }
        return all;
    }

    private Endpoints withResp(List<RespEndpoint> all) {
        return new Endpoints(http, peer, advertisedHttp, advertisedPeer, List.copyOf(all), browsers,
                frontEnds);
    }

    /// Returns the addresses that the membership should have for this node.
    ///
    /// @param listenHttp the address on which it listens for HTTP clients
    /// @param listenPeer the address on which it listens for other nodes
    /// @throws StartException if others cannot reach one of them
    public PublicAddresses publicAddresses(Address listenHttp, Address listenPeer)
            throws StartException {
        var publicPeer = publicAddress("peer", listenPeer, advertisedPeer);
        return new PublicAddresses(publicAddress("http", listenHttp, advertisedHttp), publicPeer,
                respAddresses(publicPeer));
    }

    /// @param publicPeer where other nodes reach this one
    RespAddresses respAddresses(Address publicPeer) throws StartException {
        var all = RespAddresses.NONE;
        for (var endpoint : resp) {
            // Clients use this port only to find the others.
            if (endpoint.config().roles().sentinel()) continue;
            var address = endpoint.publicAddress(publicPeer);
            all = endpoint.config().cluster()
                    ? new RespAddresses(all.standalone(), address)
                    : new RespAddresses(address, all.cluster());
        }
        return all;
    }

    /// Returns the host names and IP addresses under which this node is reached, for its certificate.
    ///
    /// @param self the node in the membership
    public Collection<String> certificateNames(Member self) {
        var names = new LinkedHashSet<>(List.of("localhost", "127.0.0.1", "::1"));
        names.add(self.http().host());
        names.add(self.peer().host());
        for (var address : Arrays.asList(self.resp().standalone(), self.resp().cluster(), http,
                peer))
            if (address != null && !isWildcard(address)) names.add(address.host());
        frontEndAddresses(self.peer()).values().forEach(address -> names.add(address.host()));
        names.addAll(browsers.hosts());
        return names;
    }

    private static Address publicAddress(String name, Address listen, @Nullable Address advertised)
            throws StartException {
        if (advertised != null) return advertised;
        if (!isWildcard(listen)) return listen;
        throw new StartException("no node can be reached at " + listen
                + ": set an address at which others reach this one with --advertise-" + name
                + " HOST:PORT");
    }

    private static boolean isWildcard(Address address) {
        try {
            return InetAddress.ofLiteral(address.host()).isAnyLocalAddress();
        } catch (IllegalArgumentException isHostName) {
            return false;
        }
    }
}
