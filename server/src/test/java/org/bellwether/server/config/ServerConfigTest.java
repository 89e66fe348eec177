package org.bellwether.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.api.RespAddresses;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The addresses that a node tells others.
class ServerConfigTest {
    private static final Address ANY = new Address("0.0.0.0", 6401);
    private static final Address ANY_6 = new Address("::", 6411);
    private static final ServerConfig NONE = new ServerConfig(Path.of("nowhere"), null, null,
            true);

    private static ServerConfig listening(Address address, @Nullable Address advertised) {
        return NONE.withResp(address, advertised, Consistency.LINEARIZABLE, null);
    }

    @Test
    void redisClientsAreToldTheAddressOnWhichTheNodeListens() throws StartException {
        var address = new Address("10.0.0.1", 6401);
        assertEquals(RespAddresses.standalone(address),
                listening(address, null).endpoints().respAddresses(new Address("10.0.0.9", 1)));
    }

    @Test
    void redisClientsAreToldTheAdvertisedAddress() throws StartException {
        var elsewhere = new Address("example.org", 1);
        assertEquals(RespAddresses.standalone(elsewhere),
                listening(ANY, elsewhere).endpoints().respAddresses(new Address("10.0.0.9", 1)));
    }

    /// No client can connect to 0.0.0.0.
    @Test
    void redisClientsAreToldThePeerHost_ifTheNodeListensOnAllAddresses() throws StartException {
        var config = listening(ANY, null).withRespCluster(ANY_6, null, Consistency.LINEARIZABLE,
                null);
        assertEquals(new RespAddresses(new Address("10.0.0.9", 6401),
                new Address("10.0.0.9", 6411)),
                config.endpoints().respAddresses(new Address("10.0.0.9", 7501)));
    }

    @Test
    void aNodeWithoutAReachableRedisAddressDoesNotStart() {
        var peer = new Address("0.0.0.0", 7501);
        var refused = assertThrows(StartException.class,
                () -> listening(ANY, null).endpoints().respAddresses(peer));
        assertEquals("Redis clients cannot connect to 0.0.0.0:6401: set an address at which they"
                + " reach this node with --advertise-resp HOST:PORT", refused.getMessage());
        var ofCluster = assertThrows(StartException.class,
                () -> NONE.withRespCluster(ANY_6, null, Consistency.LINEARIZABLE, null)
                        .endpoints().respAddresses(peer));
        assertTrue(String.valueOf(ofCluster.getMessage()).contains("--advertise-resp-cluster"));
    }

    private static ServerConfig at(String host, @Nullable Address http, @Nullable Address peer) {
        return new ServerConfig(Path.of("nowhere"), new Address(host, 7401),
                new Address(host, 7501), true).withAdvertised(http, peer);
    }

    @Test
    void theMembershipHasTheAddressesOnWhichTheNodeListens() throws StartException {
        assertEquals(
                new PublicAddresses(new Address("10.0.0.1", 7401), new Address("10.0.0.1", 7501),
                        RespAddresses.NONE),
                at("10.0.0.1", null, null).newNodeAddresses());
    }

    @Test
    void theMembershipHasTheAdvertisedAddresses() throws StartException {
        var http = new Address("example.org", 1);
        var peer = new Address("peer.example.org", 2);
        var config = at("::", http, peer).withResp(ANY, null, Consistency.LINEARIZABLE, null);
        assertEquals(new PublicAddresses(http, peer, RespAddresses.standalone(
                new Address("peer.example.org", 6401))), config.newNodeAddresses());
    }

    /// Each of the two addresses must be advertised.
    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "0"})
    void theMembershipNeverHasAWildcardAddress(String everywhere) {
        var elsewhere = new Address("example.org", 1);
        var http = assertThrows(StartException.class,
                () -> at(everywhere, null, elsewhere).newNodeAddresses());
        assertEquals("no node can be reached at " + new Address(everywhere, 7401)
                + ": set an address at which others reach this one with --advertise-http HOST:PORT",
                http.getMessage());
        var peer = assertThrows(StartException.class,
                () -> at(everywhere, elsewhere, null).newNodeAddresses());
        assertTrue(String.valueOf(peer.getMessage()).contains("--advertise-peer"));
    }

    @Test
    void unreachableAdvertisedAddressesAreRefused() {
        for (var nowhere : new Address[]{ANY, ANY_6, new Address("example.org", 0)}) {
            assertThrows(IllegalArgumentException.class, () -> at("10.0.0.1", nowhere, null));
            assertThrows(IllegalArgumentException.class, () -> at("10.0.0.1", null, nowhere));
        }
        var refused = assertThrows(IllegalArgumentException.class,
                () -> NONE.withAdvertised(null, new Address("example.org", 1)));
        assertEquals("--advertise-peer is for a node that listens elsewhere: set that address"
                + " with --peer", refused.getMessage());
    }
}
