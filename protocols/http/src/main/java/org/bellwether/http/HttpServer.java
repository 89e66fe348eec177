package org.bellwether.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.bellwether.api.Address;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.contract.KeyValueStore;
import org.bellwether.contract.NodeLimits;
import org.bellwether.contract.checks.CheckFailure;
import org.bellwether.contract.checks.NodeIntegrity;
import org.bellwether.frontend.FrontEnd;
import org.bellwether.frontend.connections.ClientPort;
import org.bellwether.frontend.connections.WriteQueue;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.tls.TlsDetector;
import org.bellwether.http.exchange.ConnectionLogin;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;
import org.bellwether.http.exchange.Target;
import org.bellwether.http.remote.RemoteRoute;
import org.bellwether.http.routes.BackupRoutes;
import org.bellwether.http.routes.ClusterFounder;
import org.bellwether.http.routes.ClusterRoutes;
import org.bellwether.http.routes.ConsoleRoutes;
import org.bellwether.http.routes.ContentsEdit;
import org.bellwether.http.routes.ContentsRead;
import org.bellwether.http.routes.FeedRoutes;
import org.bellwether.http.routes.InvitationRoutes;
import org.bellwether.http.routes.JoinRoute;
import org.bellwether.http.routes.KeyStatisticsRoutes;
import org.bellwether.http.routes.KeyTreeRoute;
import org.bellwether.http.routes.KeyValueRoutes;
import org.bellwether.http.routes.KeyWriteRoutes;
import org.bellwether.http.routes.LeaseRoutes;
import org.bellwether.http.routes.ListingRoute;
import org.bellwether.http.routes.LogLevelRoutes;
import org.bellwether.http.routes.MembershipRoutes;
import org.bellwether.http.routes.NodeForwarder;
import org.bellwether.http.routes.NodeReports;
import org.bellwether.http.routes.NodeSecurity;
import org.bellwether.http.routes.OpenApiRoute;
import org.bellwether.http.routes.RoleRoutes;
import org.bellwether.http.routes.ScheduleRoutes;
import org.bellwether.http.routes.SecurityRoutes;
import org.bellwether.http.routes.SessionRoutes;
import org.bellwether.http.routes.SettingsRoutes;
import org.bellwether.http.routes.TxnRoutes;
import org.bellwether.http.routes.UserRoutes;
import org.bellwether.http.routes.VerifyRoutes;
import org.bellwether.http.routes.WaitingRoutes;
import org.bellwether.http.routes.WatchRoute;
import org.bellwether.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Serves the HTTP API of one node.
///
/// It runs on the event loop of the node, so a request passes from its socket to the log and back without a
/// change of threads.
public final class HttpServer implements FrontEnd {
    private static final AsciiString KV_REVISION = AsciiString.cached("KV-Revision");
    private static final AsciiString KV_APPLIED = AsciiString.cached("KV-Applied");
    private static final AsciiString KV_ROLE = AsciiString.cached("KV-Role");
    private static final AsciiString KV_NODE = AsciiString.cached("KV-Node");
    private static final AsciiString KV_LEADER = AsciiString.cached("KV-Leader");
    private static final AsciiString KV_STALENESS = AsciiString.cached("KV-Staleness");
    private static final AsciiString SERVER_TIMING = AsciiString.cached("Server-Timing");
    private static final AsciiString LEADER_ROLE = AsciiString.cached("leader");
    private static final AsciiString REPLICA_ROLE = AsciiString.cached("replica");
    /// The only format in which a server may write a date (RFC 9110 §5.6.7).
    private static final DateTimeFormatter IMF_FIXDATE = DateTimeFormatter
            .ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private static final byte[] PLAIN_REFUSED = """
            HTTP/1.1 400 Bad Request\r
            Content-Type: text/plain\r
            Content-Length: 47\r
            Connection: close\r
            \r
            this port takes TLS only: use https:// instead
            """.getBytes(StandardCharsets.US_ASCII);

    private final KeyValueStore store;
    private final EventLoop loop;
    private final Limits limits;
    private final HttpTimeouts timeouts;
    private final ClientPort<HttpConnection> port;
    private final int pipelineBytesMax;
    private final int unsentBytesMax;
    private final WriteQueue writes;
    private final Routes routes = new Routes();
    private final ClusterRoutes clusterRoutes;
    private final ScheduleRoutes scheduleRoutes;
    private final NodeReports reports;
    private final ConsoleRoutes console = new ConsoleRoutes();
    private BrowserGuard browsers;
    private final NodeSecurity security;
    private boolean wasRequired;
    private @Nullable ScheduledFuture<?> periodicCheck;

    private long dateSeconds = -1;
    private String date = "";
    private @Nullable Member lastLeader;
    private String lastLeaderUri = "";

    /// @param loop the node's event loop
    public HttpServer(KeyValueStore store, EventLoop loop, String version, NodeSecurity security) {
        this(store, loop, version, security, new Bounds(HttpTimeouts.DEFAULT,
                Math.min(NodeLimits.HTTP_HELD_BYTES_MAX, MemoryBudget.ofProcess().clientBytes())));
    }

    /// @param memoryBytesMax limit for the memory of all clients together
    record Bounds(HttpTimeouts timeouts, long memoryBytesMax) {}

    HttpServer(KeyValueStore store, EventLoop loop, String version, NodeSecurity security,
            Bounds bounds) {
        long memoryBytesMax = bounds.memoryBytesMax();
        this.store = store;
        this.loop = loop;
        this.timeouts = bounds.timeouts();
        this.limits = store.limits();
        this.port = new ClientPort<>("HTTP clients", limits.httpConnectionsMax(), memoryBytesMax,
                loop.ticker());
        // With a small heap, each connection holds less, so that the others have their share.
        this.pipelineBytesMax = (int) Math.min(NodeLimits.HTTP_PIPELINE_BYTES_MAX,
                memoryBytesMax / 64);
        this.unsentBytesMax = (int) Math.min(NodeLimits.HTTP_UNSENT_BYTES_MAX, memoryBytesMax / 64);
        this.security = security;
        port.requireLoginIf(security.cluster()::requiresLogin);
        this.wasRequired = security.cluster().requiresLogin();
        this.writes = new WriteQueue(store, loop, port.memory());
        this.browsers = new BrowserGuard(BrowserAccess.DEFAULT, () -> store.node().self());
        var forwarder = new NodeForwarder(limits, loop, security);
        this.reports = new NodeReports(store, forwarder, routes);
        reports.add("/version", RouteAccess.USER, _ -> new JsonObject().with("version", version));
        new KeyValueRoutes(store, new ListingRoute(store, forwarder)).addTo(routes);
        KeyTreeRoute.addTo(routes);
        ContentsRead.addTo(routes);
        ContentsEdit.addTo(routes);
        new SessionRoutes(security.cluster()).addTo(routes);
        console.addTo(routes);
        new KeyWriteRoutes(store).addTo(routes);
        new TxnRoutes(store).addTo(routes);
        new LeaseRoutes(store).addTo(routes);
        new WatchRoute(store, loop).addTo(routes);
        new FeedRoutes(store, loop).addTo(routes);
        OpenApiRoute.addTo(routes);
        this.clusterRoutes = new ClusterRoutes(store, security);
        clusterRoutes.addTo(routes, reports);
        new RoleRoutes(store, clusterRoutes::notReady).addTo(routes);
        new RemoteRoute(store, port, clusterRoutes::notReady).addTo(routes);
        new MembershipRoutes(store).addTo(routes);
        new JoinRoute(store, security.cluster()).addTo(routes);
        new SecurityRoutes(store, security).addTo(routes);
        new UserRoutes(store, security.cluster()).addTo(routes);
        new InvitationRoutes(store, security.cluster()).addTo(routes);
        new BackupRoutes(store).addTo(routes);
        this.scheduleRoutes = new ScheduleRoutes(store, loop);
        scheduleRoutes.addTo(routes);
        new VerifyRoutes(store).addTo(routes);
        new SettingsRoutes(store).addTo(routes);
        new LogLevelRoutes(store).addTo(routes);
        new KeyStatisticsRoutes(store, loop, reports).addTo(routes);
    }

    /// Serves `/metrics`. Called before [#bind].
    ///
    /// @param isOpen whether clients need no login for it
    public void serveMetrics(MetricsPage page, boolean isOpen) {
        routes.add(HttpMethod.GET, "/metrics", isOpen ? RouteAccess.ANYBODY : RouteAccess.METRICS,
                exchange -> {
                    boolean begun = page.render(exchange.headers().get(HttpHeaderNames.ACCEPT),
                            exchange.store().access(),
                            (type, text) -> exchange.answer(text.length == 0
                                    ? ProblemResponse.notReady("the metrics could not be read")
                                    : new Reply(HttpResponseStatus.OK, AsciiString.of(type),
                                            text)));
                    if (!begun)
                        exchange.answer(ProblemResponse.busy("other requests for it are waiting"));
                });
    }

    /// Closes the connections from the time when TLS was optional, after the replies to their requests.
    private void closePlainIfRefused() {
        var tls = security.tls().current();
        if (wasRequired || tls == null || !tls.isRequired()) return;
        wasRequired = true;
        var refusal = ProblemResponse.notReady("the cluster requires TLS from now on");
        for (var connection : port.connections())
            if (TlsDetector.isPlain(connection.channel())) connection.drain(refusal);
    }

    /// Adds the limits of the node's memory to `/v1/cluster`. Called before [#bind].
    ///
    /// @param limits in bytes, by name
    public void reportMemory(Map<String, Long> limits) {
        clusterRoutes.reportMemory(limits);
    }

    /// See [ScheduleRoutes#findDataDirectoriesWith].
    public void findDataDirectoriesWith(Function<Path, @Nullable Path> finder) {
        scheduleRoutes.findDataDirectoriesWith(finder);
    }

    /// @param failures of all nodes; called on the loop
    public void reportFailedChecks(Supplier<List<CheckFailure>> failures) {
        clusterRoutes.reportFailedChecks(failures);
    }

    /// @param ofNode returns null if a node has told nothing; called on the loop
    public void reportIntegrity(Function<NodeId, @Nullable NodeIntegrity> ofNode) {
        clusterRoutes.reportIntegrity(ofNode);
    }

    /// @param warnings of this node, beside those of the cluster; called on the loop
    public void reportWarnings(Function<Access, List<String>> warnings) {
        clusterRoutes.reportWarnings(warnings);
    }

    /// Sets what web pages may do. Called before [#bind].
    public void allowBrowsers(BrowserAccess access) {
        browsers = new BrowserGuard(access, () -> store.node().self());
        console.belongToDevCluster(access.devOrigins());
    }

    /// Serves the reports about the clients of all ports. Called before [#bind].
    ///
    /// @param load gets the last time that the client knows
    public void serveLoad(LongFunction<JsonObject> load, Supplier<JsonObject> activity) {
        reports.add("/v1/load", RouteAccess.METRICS, load);
        reports.add("/v1/activity", RouteAccess.ADMIN, _ -> activity.get());
    }

    /// Serves the reports about the node's process. Called before [#bind].
    ///
    /// @param profile checks the query parameters
    public void serveDebug(Consumer<Exchange> report, Consumer<Exchange> profile) {
        routes.add(HttpMethod.GET, "/v1/debug", RouteAccess.ADMIN, report);
        routes.addWithParameters(HttpMethod.GET, "/v1/debug/profile", RouteAccess.ADMIN, profile);
    }

    /// Serves `/v1/queues`. Called before [#bind].
    ///
    /// @param route shows each user only the keys that the user may read
    public void serveQueues(Consumer<Exchange> route) {
        routes.add(HttpMethod.GET, "/v1/queues", RouteAccess.USER, route);
    }

    /// Serves a node that waits for a cluster.
    ///
    /// @param store   refuses every request
    /// @param founder creates a cluster on request
    public static HttpServer ofWaitingNode(KeyValueStore store, EventLoop loop, String version,
            NodeSecurity security, ClusterFounder founder) {
        var server = new HttpServer(store, loop, version, security);
        new WaitingRoutes(store, founder).replaceIn(server.routes);
        return server;
    }

    @Override
    public Address bind(Address address, Sockets sockets) throws IOException {
        var bound = port.bind(address, new ServerBootstrap().group(loop)
                .channelFactory(sockets.channels())
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (!(channel.remoteAddress() instanceof InetSocketAddress from)) {
                            // The client has gone already.
                            var _ = channel.close();
                            return;
                        }
                        TlsDetector.addTo(channel, security.tls(), PLAIN_REFUSED);
                        var decoder = new RequestDecoder(limits);
                        channel.pipeline().addLast(decoder, new HttpResponseEncoder(),
                                new HttpConnection(HttpServer.this, decoder, from.getAddress()));
                    }
                }));
        long periodNanos = Math.min(timeouts.head().toNanos() / 4, 1_000_000_000L);
        periodicCheck = loop.scheduleAtFixedRate(this::checkConnections, periodNanos, periodNanos,
                TimeUnit.NANOSECONDS);
        return bound;
    }

    /// Adds the headers that every response has: when and by which node it was made, how fresh its
    /// data is, and which web pages may read it.
    ///
    /// A 401 tells nothing about the cluster; `bell` recognises a node by its challenge. Health checks
    /// need no login, and load balancers read their headers.
    void addCommonHeaders(HttpResponse response, HttpCall request) {
        var headers = response.headers();
        browsers.addHeaders(headers, request.head);
        headers.set(HttpHeaderNames.DATE, date());
        // A cache must ask this node before it answers from a stored response.
        headers.set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_CACHE);
        var node = store.node();
        boolean lacksLogin = response.status().equals(HttpResponseStatus.UNAUTHORIZED);
        if (lacksLogin) return;
        headers.set(KV_NODE, node.self().name());
        if (Target.asksForTiming(request.head.uri())) headers.set(SERVER_TIMING, request.timing());
        headers.set(KV_REVISION, node.revision().toString());
        headers.set(KV_APPLIED, Long.toString(node.appliedIndex()));
        headers.set(KV_ROLE, node.leads() ? LEADER_ROLE : REPLICA_ROLE);
        var leader = node.leader();
        if (leader != null) headers.set(KV_LEADER, uri(leader));
        var staleness = node.staleness();
        if (staleness != null) headers.set(KV_STALENESS, Long.toString(millisRoundedUp(staleness)));
    }

    private String date() {
        long seconds = System.currentTimeMillis() / 1000;
        if (seconds != dateSeconds) {
            dateSeconds = seconds;
            date = format(Instant.ofEpochSecond(seconds));
        }
        return date;
    }

    static String format(Instant time) {
        return IMF_FIXDATE.format(time);
    }

    private String uri(Member leader) {
        var scheme = security.cluster().requiresLogin() ? "https://" : "http://";
        if (!leader.equals(lastLeader) || !lastLeaderUri.startsWith(scheme)) {
            lastLeader = leader;
            lastLeaderUri = scheme + leader.http();
        }
        return lastLeaderUri;
    }

    /// Rounds up, because the result is an upper bound.
    static long millisRoundedUp(Duration bound) {
        return bound.plusNanos(999_999).toMillis();
    }

    ConnectionLogin newLogin(InetAddress from) {
        return new ConnectionLogin(store, security.cluster(), from);
    }

    Routes routes() {
        return routes;
    }

    BrowserGuard browsers() {
        return browsers;
    }

    Limits limits() {
        return limits;
    }

    @Override
    public ClientPort<?> clientPort() {
        return port;
    }

    ClientPort<HttpConnection> port() {
        return port;
    }

    /// Returns the limit for the unanswered requests of one connection.
    int pipelineBytesMax() {
        return pipelineBytesMax;
    }

    /// Returns the limit for the responses that wait for one client.
    int unsentBytesMax() {
        return unsentBytesMax;
    }

    WriteQueue writes() {
        return writes;
    }

    private void checkConnections() {
        closePlainIfRefused();
        long now = System.nanoTime();
        for (var connection : port.connections())
            connection.closeIfStale(now, timeouts);
        // Request heads and small replies are accepted even if the memory is full.
        port.memory().evictIfOverLimit();
        port.logRefusals();
    }

    /// Makes `/readyz` report that the node is stopping, so that load balancers send clients
    /// elsewhere.
    @Override
    public void onStopping(Duration drain) {
        clusterRoutes.reportStopping();
    }

    @Override
    public void drain() {
        port.stopListening();
        var stopping = ProblemResponse.notReady("the node is stopping; nothing was done");
        for (var connection : port.connections())
            connection.drain(stopping);
    }

    @Override
    public void close() {
        port.stopListening();
        if (periodicCheck != null) periodicCheck.cancel(false);
        for (var connection : port.connections())
            connection.flushAndClose();
    }
}
