package org.bellwether.server.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.api.Limits;
import org.bellwether.api.Placement;
import org.bellwether.frontend.FrontEnd;
import org.bellwether.frontend.connections.ClientDescriptors;
import org.bellwether.frontend.security.PortPassword;
import org.bellwether.http.BrowserAccess;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.resp.config.RespConfig.Roles;
import org.bellwether.resp.config.RespConfig.Waiver;
import org.bellwether.server.config.Endpoints.RespEndpoint;
import org.bellwether.storage.rocksdb.RocksConfig;
import org.jspecify.annotations.Nullable;

/// The configuration of one node.
///
/// @param dir its data directory
public record ServerConfig(Path dir, Endpoints endpoints, SecurityConfig security,
        StorageKind storage,
        MemoryBudget memory, ClusterConfig cluster, MaintenanceConfig maintenance,
        Limits limits, Placement placement) {
    /// System property by which tests on a busy machine lengthen the election timeout. Lease reads
    /// are safe only if it is equal on all nodes.
    public static final String ELECTION_MILLIS_PROPERTY = "bellwether.test.election.millis";

    /// @param http for HTTP clients; null for the address in the membership, port 0 for none
    /// @param peer for other nodes; null for the address in the membership
    public ServerConfig(Path dir, @Nullable Address http, @Nullable Address peer,
            boolean insecure) {
        this(dir,
                new Endpoints(http, peer, null, null, List.of(), BrowserAccess.DEFAULT, List.of()),
                new SecurityConfig(insecure, null, false),
                StorageKind.ROCKSDB,
                MemoryBudget.ofProcess(),
                defaultTiming(), MaintenanceConfig.DEFAULT,
                Limits.DEFAULT.withQueuesFor(MemoryBudget.ofProcess().heapBytes()), Placement.NONE);
    }

    private static ClusterConfig defaultTiming() {
        var millis = Long.getLong(ELECTION_MILLIS_PROPERTY);
        return millis == null
                ? ClusterConfig.DEFAULT
                : ClusterConfig.DEFAULT.withElectionTimeout(Duration.ofMillis(millis));
    }

    private ServerConfig with(Endpoints newEndpoints) {
        return new ServerConfig(dir, newEndpoints, security, storage, memory, cluster, maintenance,
                limits, placement);
    }

    private ServerConfig with(StorageKind newStorage, ClusterConfig newCluster,
            MaintenanceConfig newMaintenance) {
        return new ServerConfig(dir, endpoints, security, newStorage, memory, newCluster,
                newMaintenance, limits, placement);
    }

    /// Allows addresses that other machines can reach, for the first start of a node of a secure cluster.
    public ServerConfig withAnyAddress() {
        return withSecurity(
                new SecurityConfig(true, security.certificate(), security.openMetrics()));
    }

    public ServerConfig withSecurity(SecurityConfig newSecurity) {
        return new ServerConfig(dir, endpoints, newSecurity, storage, memory, cluster, maintenance,
                limits, placement);
    }

    public ServerConfig withDir(Path newDir) {
        return new ServerConfig(newDir, endpoints, security, storage, memory, cluster, maintenance,
                limits, placement);
    }

    /// Changes the settings of each Redis port.
    public ServerConfig withRespConfigs(UnaryOperator<RespConfig> change) {
        return with(endpoints.withRespConfigs(change));
    }

    public ServerConfig withPlacement(Placement newPlacement) {
        return new ServerConfig(dir, endpoints, security, storage, memory, cluster, maintenance,
                limits, newPlacement);
    }

    public @Nullable Address http() {
        return endpoints.http();
    }

    public @Nullable Address peer() {
        return endpoints.peer();
    }

    public ServerConfig withAddresses(Address http, Address peer) {
        return with(new Endpoints(http, peer, endpoints.advertisedHttp(),
                endpoints.advertisedPeer(), endpoints.resp(), endpoints.browsers(),
                endpoints.frontEnds()));
    }

    /// Sets the addresses at which others reach this node, if it listens on different ones.
    ///
    /// @param http null for the address on which it listens
    /// @param peer null for the address on which it listens
    /// @throws IllegalArgumentException if an address cannot be reached, or it is not set where this node
    ///                                  listens
    public ServerConfig withAdvertised(@Nullable Address http, @Nullable Address peer) {
        return with(endpoints.withAdvertised(http, peer));
    }

    /// Adds an endpoint for standalone Redis clients, and for those that find the leader through Sentinel.
    ///
    /// @param advertised the address that clients are told; null for `address`
    /// @param reads      the consistency of reads, unless the client sets another one
    /// @param password   that clients must send with `AUTH`; null for none
    /// @throws IllegalArgumentException if there is such an endpoint already
    public ServerConfig withResp(Address address, @Nullable Address advertised, Consistency reads,
            @Nullable PortPassword password) {
        return with(endpoints.withResp(new RespEndpoint(address, advertised,
                new RespConfig(reads, password, false))));
    }

    /// Adds an endpoint for Redis Cluster clients, which are redirected to the leader. See [#withResp].
    public ServerConfig withRespCluster(Address address, @Nullable Address advertised,
            Consistency reads, @Nullable PortPassword password) {
        return with(endpoints.withResp(new RespEndpoint(address, advertised,
                new RespConfig(reads, password, true))));
    }

    /// Adds an endpoint that says it is a Redis Sentinel, for clients that check this. See [#withResp].
    public ServerConfig withRespSentinel(Address address, @Nullable PortPassword password) {
        var config = new RespConfig(Consistency.LINEARIZABLE, password, false);
        return with(endpoints.withResp(new RespEndpoint(address, null,
                config.withRoles(new Roles(Roles.DEFAULT_NAME, false, true)))));
    }

    /// Adds a port for the clients of another protocol.
    ///
    /// @throws IllegalArgumentException if its advertised address cannot be reached
    public ServerConfig withFrontEnd(FrontEnd.Port port) {
        return with(endpoints.withFrontEnd(port));
    }

    /// Allows Redis clients to remove all keys at once.
    public ServerConfig withRespFlush() {
        return with(endpoints.withRespConfigs(RespConfig::withFlush));
    }

    /// Lets the Redis ports of a secure cluster accept connections without TLS.
    public ServerConfig withRespPlain() {
        return with(endpoints.withRespConfigs(config -> config.waiving(Waiver.TLS)));
    }

    /// Lets Sentinel clients ask for addresses without authentication. That includes the main port,
    /// because `SENTINEL SENTINELS` sends them there.
    public ServerConfig withOpenSentinel() {
        return with(endpoints.withRespConfigs(
                config -> config.cluster() ? config : config.waiving(Waiver.SENTINEL_LOGIN)));
    }

    /// Sets what Redis clients are told about the leader and the followers.
    ///
    /// @param masterName by which clients of Sentinel find the leader
    /// @param all        whether followers say that they are masters, to clients of one server and of Sentinel
    /// @param allCluster the same for clients of Redis Cluster
    /// @throws IllegalArgumentException if the name cannot be one of a master
    public ServerConfig withRespMasters(String masterName, boolean all, boolean allCluster) {
        return with(endpoints.withRespConfigs(config -> config.withRoles(new Roles(masterName,
                config.cluster() ? allCluster : all, config.roles().sentinel()))));
    }

    /// Sets what web pages may do with the HTTP API.
    ///
    /// @param hosts   names under which browsers reach the node, beside `localhost` and the advertised hosts
    /// @param origins sites whose pages may use the API, as in `https://ui.example`
    /// @throws IllegalArgumentException if one of them is malformed
    public ServerConfig withBrowsers(List<String> hosts, List<String> origins) {
        return with(endpoints.withBrowsers(BrowserAccess.of(hosts, origins)));
    }

    /// See [BrowserAccess#inDevCluster]. Called after [#withBrowsers].
    public ServerConfig inDevCluster(List<String> origins) {
        return with(endpoints.withBrowsers(endpoints.browsers().inDevCluster(origins)));
    }

    /// Returns the public addresses of a new node, whose addresses must be set.
    ///
    /// @throws StartException if others cannot reach them, or it may not listen there
    public PublicAddresses newNodeAddresses() throws StartException {
        var http = Objects.requireNonNull(http(), "a new node needs an HTTP address");
        var peer = Objects.requireNonNull(peer(), "a new node needs a peer address");
        requireAllowed(http);
        requireAllowed(peer);
        return endpoints.publicAddresses(http, peer);
    }

    /// Sets the silence after which a leader replaces a voter; zero for never.
    ///
    /// @throws IllegalArgumentException if it is not longer than the election timeout
    public ServerConfig withDeadAfter(Duration silence) {
        return with(storage, cluster.withDeadAfter(silence), maintenance);
    }

    public ServerConfig withStorage(StorageKind kind) {
        return with(kind, cluster, maintenance.withFlushBytes(kind.flushBytes()));
    }

    public RocksConfig rocksDb() {
        var config = memory.tablesBytes() == 0 ? RocksConfig.DEFAULT : RocksConfig.of(memory);
        return config.withOpenFilesMax(
                Math.max(RocksConfig.OPEN_FILES_MIN, ClientDescriptors.tablesMax()));
    }

    /// Sets the memory that the node uses. By default it is small, for a node that shares its process with others.
    public ServerConfig withMemory(MemoryBudget budget) {
        return new ServerConfig(dir, endpoints, security, storage, budget, cluster, maintenance,
                limits, placement);
    }

    /// @param rate limit for sending all snapshots together, in bytes per second; 0 for none
    /// @throws IllegalArgumentException if it is negative
    public ServerConfig withSnapshotRate(long rate) {
        return with(storage, cluster, maintenance.withSendBytesPerSecond(rate));
    }

    /// Sets for how long this node, as the leader, lets a script run.
    ///
    /// @throws IllegalArgumentException unless it is positive
    public ServerConfig withScriptTime(Duration time) {
        return with(storage, cluster, maintenance.withScriptTime(time));
    }

    /// @param interval between two passes of the scrub; zero turns it off
    /// @throws IllegalArgumentException if it is negative, or more than ten years
    public ServerConfig withScrubEvery(Duration interval) {
        return with(storage, cluster, maintenance.withScrubEvery(interval));
    }

    /// Sets how much of the log is kept for replicas that are slightly behind.
    ///
    /// @throws IllegalArgumentException if either is negative
    public ServerConfig withLogKeep(long bytes, Duration time) {
        return with(storage, cluster, maintenance.withKeep(bytes, time));
    }

    /// @throws StartException if other machines can reach the address, and that is not allowed
    public void requireAllowed(Address address) throws StartException {
        try {
            if (!security.insecure()
                    && !InetAddress.getByName(address.host()).isLoopbackAddress()) {
                throw StartException.exposed(address);
            }
        } catch (UnknownHostException unknown) {
            throw new StartException("no such host: " + address.host(), unknown);
        }
    }
}
