package org.bellwether.embedded;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.api.Result;
import org.bellwether.api.StoreFutures;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.Bootstrap;

/// An [EmbeddedNode] on the same [Server] that `bell serve` runs.
final class RunningNode implements EmbeddedNode {
    private static final Duration JOIN_RETRY_TIME = Duration.ofSeconds(60);
    private static final Duration JOIN_RETRY_INTERVAL = Duration.ofMillis(200);

    /// Each callback has a thread of its own, so that it can block without delaying the node or another callback.
    private static final Executor CALLBACKS = task -> Thread.ofVirtual()
            .name("bellwether-callback").start(task);

    private final Server server;
    private final StoreFutures client;
    /// Completes with the reason if the node stops by itself.
    private final CompletableFuture<Throwable> halted = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private RunningNode(ServerConfig config) throws StartException {
        server = Server.start(config, halted::complete);
        client = server.client(CALLBACKS);
        // The event loop reports the failure, and cannot close itself.
        var _ = halted
                .thenRun(() -> Thread.ofPlatform().name("bellwether-stop").start(this::close));
    }

    static boolean exists(NodeConfig config) throws NodeStartException {
        try {
            return Bootstrap.isNode(config.folder());
        } catch (StartException refused) {
            throw failure(refused);
        }
    }

    static RunningNode create(NodeConfig config) throws NodeStartException {
        requireNoNode(config);
        try {
            var settings = config.forServer(true);
            var name = config.name().isEmpty() ? "n1" : config.name();
            var password = config.adminPassword();
            if (password == null) {
                Bootstrap.createSingleNodeCluster(settings, name);
            } else {
                Bootstrap.createSecureCluster(settings, name, InitialSecurity
                        .create(null, password, true, System.currentTimeMillis())
                        .withoutInvitation());
            }
            return new RunningNode(settings);
        } catch (StartException refused) {
            throw failure(refused);
        }
    }

    static RunningNode join(NodeConfig config, KeyValueClient member) throws NodeStartException {
        Objects.requireNonNull(member, "member");
        return join(config, new JoinRequest.Local(member));
    }

    static RunningNode join(NodeConfig config, String http) throws NodeStartException {
        try (var request = new HttpJoin(Address.parse(http), config.token())) {
            return join(config, request);
        }
    }

    private static RunningNode join(NodeConfig config, JoinRequest request)
            throws NodeStartException {
        requireNoNode(config);
        try {
            var settings = config.forServer(true);
            var allowed = request.isSecure() ? settings.withAnyAddress() : settings;
            var addresses = allowed.newNodeAddresses();
            var joined = join(request, new Command.Join(Bootstrap.nonce(allowed), config.name(),
                    addresses.peer(), addresses.http()));
            Bootstrap.createJoiningNode(config.folder(), joined.node(), joined.cluster(),
                    joined.bootstrap().array(), joined.members(), request.security());
            return new RunningNode(settings);
        } catch (StartException refused) {
            throw failure(refused);
        }
    }

    /// The command can be repeated after any outcome, because the cluster adds only one node for each nonce.
    private static Result.Joined join(JoinRequest request, Command.Join command)
            throws NodeStartException {
        long start = System.nanoTime();
        while (true) {
            try {
                var outcome = request.send(command);
                boolean isFinal = outcome instanceof Outcome.Applied
                        || outcome instanceof Outcome.Refused
                        || System.nanoTime() - start > JOIN_RETRY_TIME.toNanos();
                if (isFinal) return (Result.Joined) outcome.orThrow().result();
            } catch (OutcomeException | CompletionException failed) {
                var why = failed.getCause() == null ? failed : failed.getCause();
                throw new NodeStartException("could not join: " + why.getMessage(), failed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new NodeStartException("interrupted while joining", interrupted);
            }
            LockSupport.parkNanos(JOIN_RETRY_INTERVAL.toNanos());
        }
    }

    static RunningNode start(NodeConfig config) throws NodeStartException {
        if (!exists(config)) {
            throw new NodeStartException("there is no node in " + config.folder()
                    + ". If it was lost, remove the node from its cluster, and join as a new one");
        }
        try {
            return new RunningNode(config.forServer(false));
        } catch (StartException refused) {
            throw failure(refused);
        }
    }

    private static void requireNoNode(NodeConfig config) throws NodeStartException {
        if (exists(config))
            throw new NodeStartException(config.folder() + " holds a node already; start it");
    }

    private static NodeStartException failure(StartException refused) {
        return new NodeStartException(refused.exposed() == null
                ? refused.getMessage()
                : refused.exposed()
                        + " can be reached by other machines, and the cluster has no authentication; "
                        + "NodeConfig.secure creates a secure one, and NodeConfig.insecure() allows "
                        + "the address",
                refused);
    }

    @Override
    public KeyValueClient client() {
        return client;
    }

    @Override
    public Runnable follow(Bytes prefix, ChangeFeed.Follower follower) {
        var queue = new ChangeQueue(prefix, Objects.requireNonNull(follower, "follower"));
        server.follow(queue);
        return () -> {
            queue.end();
            server.unfollow(queue);
        };
    }

    @Override
    public CompletableFuture<ClusterView> cluster() {
        return client.cluster();
    }

    @Override
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    @Override
    public void close() {
        server.close();
        CALLBACKS.execute(() -> {
            if (halted.isDone()) {
                stopped.completeExceptionally(halted.join());
            } else {
                stopped.complete(null);
            }
        });
    }
}
