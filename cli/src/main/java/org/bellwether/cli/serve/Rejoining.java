package org.bellwether.cli.serve;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.bellwether.api.ClusterId;
import org.bellwether.api.RemovedException;
import org.bellwether.cli.client.ClusterStatus;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.server.Server;
import org.bellwether.server.WaitingNode;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.RemovedFolder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import picocli.CommandLine.Option;

/// The option `--rejoin`, for volumes that are kept when a cluster shrinks and used again when it
/// grows, and for the [Replacement] of a node with a damaged log.
final class Rejoining {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    @Option(names = "--rejoin",
            description = "With --join: if this node was removed, delete its data at the next start, and join as a new node. After its removal, the process idles until it is stopped. If its log is corrupt, set its data aside and join as a new node, once the others have committed without it.")
    private boolean isEnabled;

    @Option(names = "--rejoin-exit-code", hidden = true,
            description = "For the systemd unit, which does not restart after exit code 5: use this code instead if the next start would join again.")
    private int exitCode = Exit.REMOVED;

    private volatile @Nullable Server running;

    /// Lets a removed node answer the others of `--nodes`.
    interface Port {
        /// Returns null without that option.
        @Nullable
        WaitingNode open() throws StartException;
    }

    void enable() {
        isEnabled = true;
    }

    boolean isEnabled() {
        return isEnabled;
    }

    int exitCodeAfter(RemovedException removed) {
        return isEnabled && removed.successor() == null ? exitCode : Exit.REMOVED;
    }

    void check(boolean hasContacts) {
        if (isEnabled && !hasContacts) throw new Failure(Exit.USAGE, "--rejoin needs --join");
    }

    /// Empties the directory of a removed node, once its cluster is ready. Until then it may have
    /// the last copy of the data, and must not count as empty for a new cluster.
    void eraseIfRemoved(Path dir, Supplier<Contacts> contacts, Port port, Logger log)
            throws StartException {
        if (!isEnabled || !RemovedFolder.isRemoved(dir)) return;
        try (var _ = port.open()) {
            awaitCluster(dir, contacts.get(), log);
        }
        log.warn("this node was removed; deleting its data in {} to join again", dir);
        RemovedFolder.erase(dir);
    }

    private static void awaitCluster(Path dir, Contacts listed, Logger log) throws StartException {
        var client = listed.client(TIMEOUT);
        var logged = "";
        while (true) {
            var why = whyKeep(dir, client, listed.isInvited());
            if (why == null) break;
            if (!why.equals(logged))
                log.info("this node was removed, and keeps its data until its cluster is ready: {}",
                        why);
            logged = why;
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    /// Returns null if the data may be deleted.
    ///
    /// @param hasToken a token names its cluster by the CA, and does not permit reading the ID
    static @Nullable String whyKeep(Path dir, NodeClient client, boolean hasToken)
            throws StartException {
        try {
            var answer = client.ask(Call.get("/readyz"));
            if (answer.status() != 200) return answer.node() + " is not ready";
            if (hasToken) return null;
            var status = client.only(answer.node()).ask(Call.get("/v1/cluster"));
            var cluster = ClusterId.parse(ClusterStatus.of(status).cluster());
            if (RemovedFolder.isSupersededBy(dir, cluster)) return null;
            return answer.node() + " belongs to another cluster, " + cluster
                    + ". To join that one, stop this node and move the content of " + dir
                    + " aside";
        } catch (Failure failed) {
            return String.valueOf(failed.getMessage());
        }
    }

    void started(Server server) {
        running = server;
    }

    /// Closes a node that has just been removed, and keeps its process: a supervisor would restart it
    /// at once, which would undo the removal. A node that was removed before its start exits.
    /// Called on the loop.
    ///
    /// @return whether the process stays
    boolean idleAfter(Throwable why, Port port, Logger log) {
        var server = running;
        if (!isEnabled || server == null || !(why instanceof RemovedException removed)
                || removed.successor() != null || !server.hasCaughtUp())
            return false;
        Thread.ofPlatform().daemon().name("removed").start(() -> {
            server.close();
            try {
                var _ = port.open();
            } catch (StartException | Failure failed) {
                log.warn("cannot answer the other nodes: {}", failed.getMessage());
            }
            log.info("this node was removed, and waits to be stopped; its next start joins again");
        });
        return true;
    }
}
