package org.bellwether.server;

import io.netty.channel.IoEventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.api.SecurityRecord;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.tls.NodeTls;
import org.bellwether.http.HttpServer;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.routes.ClusterFounder;
import org.bellwether.http.routes.NodeSecurity;
import org.bellwether.node.bootstrap.BootstrapParticipant;
import org.bellwether.node.bootstrap.BootstrapReply;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.AccessFiles;
import org.jspecify.annotations.Nullable;

/// A new node that waits until there is a cluster to join. Until then it answers HTTP clients that it
/// is not ready, and lets `bell init` create a cluster.
public final class WaitingNode implements ClusterFounder, AutoCloseable {
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);
    /// Time for the last reply to be sent, and for the sockets to close, before the event loop ends.
    private static final Duration LAST_REPLIES_MAX = Duration.ofMillis(200);

    private final BootstrapParticipant state;
    private final FirstNode first;
    private final ClusterSecurity security;
    private final EventLoops loops;
    private final IoEventLoop loop;
    private final HttpServer http;
    private final CompletableFuture<Void> founded = new CompletableFuture<>();

    /// Creates the data directory of a new cluster.
    public interface FirstNode {
        /// Returns the name of the node until it has joined, and in a new cluster.
        String name();

        /// Returns the authority of the cluster; null if the cluster is open.
        @Nullable
        Authority authority();

        /// Returns why the node is not ready, for clients.
        String notReady();

        /// Called on a thread of its own, and never twice at the same time.
        ///
        /// @param password of the first administrator; null for the node's own choice
        /// @param isDropIn whether `bell init` has the option `--drop-in`
        InitResult found(@Nullable String password, boolean isDropIn);
    }

    /// @param outcome   [Outcome.Applied], or the reason why there is no new cluster
    /// @param generated the administrator's password; null if the operator has chosen it
    public record InitResult(Outcome outcome, @Nullable String generated) {
        /// Without the password.
        @Override
        public String toString() {
            return outcome.toString();
        }
    }

    /// With an authority, the node takes only requests of those that have its key.
    private WaitingNode(ServerConfig config, Member self, BootstrapParticipant state,
            FirstNode first)
            throws IOException {
        this.state = state;
        this.first = first;
        var tls = new NodeTls(self.id(), config.endpoints().certificateNames(self));
        var certificate = config.security().certificate();
        if (certificate != null) tls.serve(certificate);
        var record = SecurityRecord.NONE;
        var authority = first.authority();
        if (authority != null) {
            var settings = new SecuritySettings(true, List.of(authority), List.of(), List.of(),
                    List.of());
            AccessFiles.of(settings, Objects.requireNonNull(config.http())).write(config.dir());
            tls.update(settings, System.currentTimeMillis());
            record = record.next(settings.encode());
        }
        this.loops = EventLoops.open("waiting", 1);
        this.loop = loops.next();
        this.security = new ClusterSecurity(loop, record, config.dir());
        this.http = HttpServer.ofWaitingNode(
                new WaitingStore(self, config.limits(), first.notReady()), loop,
                BuildVersion.number(), new NodeSecurity(security, tls, _ -> false, () -> 0), this);
        http.allowBrowsers(config.endpoints().browsers());
    }

    /// Opens the HTTP port.
    ///
    /// @param config with both addresses
    /// @throws StartException if the port cannot be opened
    public static WaitingNode open(ServerConfig config, BootstrapParticipant state, FirstNode first)
            throws StartException {
        var addresses = config.newNodeAddresses();
        WaitingNode node = null;
        try {
            node = new WaitingNode(config,
                    new Member(new NodeId(state.reply().id()), first.name(), false,
                            addresses.peer(), addresses.http()),
                    state, first);
            node.http.bind(Objects.requireNonNull(config.http()), node.loops.openSockets(0));
            return node;
        } catch (IOException failed) {
            if (node != null) node.close();
            throw new StartException(String.valueOf(failed.getMessage()), failed);
        }
    }

    @Override
    public JsonObject state() {
        return json(state.reply());
    }

    @Override
    public JsonObject reserve(UUID founder) {
        return json(state.reserve(founder));
    }

    private static JsonObject json(BootstrapReply.Waiting reply) {
        return new JsonObject().with("waiting_id", reply.id()).with("founding", reply.isBusy())
                .with("join", reply.list()).with("reserved_by", reply.reservedBy())
                .with("has_data", reply.hasData());
    }

    @Override
    public boolean isSecure() {
        return first.authority() != null;
    }

    @Override
    public void found(@Nullable String password, boolean isDropIn,
            BiConsumer<Outcome, @Nullable String> done) {
        if (!state.beginCreating()) {
            done.accept(new Outcome.Refused(
                    new Refusal.Conflict("the node is creating or joining a cluster already")),
                    null);
            return;
        }
        Thread.ofVirtual().name("founding").start(() -> {
            var attempt = new InitResult(new Outcome.Overloaded(Busy.NOT_READY, "the node failed"),
                    null);
            try {
                attempt = first.found(password, isDropIn);
            } finally {
                var result = attempt;
                loop.execute(() -> {
                    boolean exists = result.outcome() instanceof Outcome.Applied;
                    if (!exists) state.abandonCreating();
                    done.accept(result.outcome(), result.generated());
                    if (exists) founded.complete(null);
                });
            }
        });
    }

    /// Waits until this node has created a cluster.
    ///
    /// @return false if it has not after this time
    public boolean awaitFounded(Duration timeout) {
        try {
            founded.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException notYet) {
            return false;
        } catch (ExecutionException never) {
            throw new IllegalStateException(never);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Closes the port, so that the node itself can open it.
    @Override
    public void close() {
        var closed = new CompletableFuture<Void>();
        loop.execute(() -> {
            http.close();
            var _ = loop.schedule(() -> closed.complete(null), LAST_REPLIES_MAX.toMillis(),
                    TimeUnit.MILLISECONDS);
        });
        try {
            closed.get(CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException late) {
            throw new IllegalStateException("the HTTP port did not close", late);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
        loops.close();
        security.close();
    }
}
