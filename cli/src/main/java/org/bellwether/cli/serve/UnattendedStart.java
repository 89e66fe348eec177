package org.bellwether.cli.serve;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.cli.client.HostNames;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.node.bootstrap.BootstrapAttempt;
import org.bellwether.node.bootstrap.BootstrapAttempt.AskNode;
import org.bellwether.node.bootstrap.BootstrapAttempt.CheckBackups;
import org.bellwether.node.bootstrap.BootstrapAttempt.CreateCluster;
import org.bellwether.node.bootstrap.BootstrapAttempt.ReserveNode;
import org.bellwether.node.bootstrap.BootstrapAttempt.RetryLater;
import org.bellwether.node.bootstrap.EmptyNode;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.Bootstrap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Performs the attempts of `--bootstrap` on the first listed node, or on the one with data.
final class UnattendedStart {
    private static final Duration BACKOFF_MIN = Duration.ofSeconds(2);
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(1);

    private final NewNode node;
    private final EmptyNode state;
    private final ListedNodes listed;
    private final Logger log;
    private String logged = "";
    private Duration backoff = BACKOFF_MIN;
    private long nextAttemptNanos = System.nanoTime();

    UnattendedStart(NewNode node, EmptyNode state, Logger log) {
        this.node = node;
        this.state = state;
        this.listed = new ListedNodes(node.contacts());
        this.log = log;
    }

    /// Returns whether the data directory now holds a new cluster.
    boolean attempt() throws StartException {
        if (System.nanoTime() - nextAttemptNanos < 0) return false;
        var addresses = new ArrayList<>(listed.addresses());
        var own = HostNames.expand(List.of(node.config().newNodeAddresses().http()));
        addresses.sort(Comparator.comparing(address -> !own.contains(address)));
        boolean hasData = state.reply().hasData();
        var attempt = new BootstrapAttempt(state, addresses);
        var action = attempt.begin();
        while (true) {
            switch (action) {
                case AskNode(var address) -> action = attempt.onReply(listed.ask(address));
                case CheckBackups _ when hasData -> action = attempt.onBackups(null);
                case CheckBackups _ -> {
                    // All nodes are empty, so an invalid cluster file is a usage error.
                    node.options().declaration();
                    action = attempt.onBackups(failureOf(ClusterCreation::checkBackups));
                }
                case ReserveNode(var address, var id) ->
                    action = attempt.onReply(listed.reserve(address, id));
                case CreateCluster _ when hasData -> {
                    return true;
                }
                case CreateCluster _ -> {
                    log.info("{}", node.options()
                            .reword("all nodes in --join run and are empty; creating the cluster"));
                    logged = "";
                    var failure = failureOf(creation -> creation.create(null));
                    if (failure == null) return true;
                    // With a log, the node must not answer that it is empty.
                    if (Bootstrap.isNode(node.config().dir())) throw new StartException(failure);
                    state.abandonCreating();
                    action = new RetryLater(failure);
                }
                case RetryLater(var reason) -> {
                    if (!reason.equals(logged))
                        log.warn("not creating a cluster: {}", node.options().reword(reason));
                    logged = reason;
                    return false;
                }
            }
        }
    }

    /// Returns null after a success. A failure delays the next attempt, which may download a backup.
    private @Nullable String failureOf(Consumer<ClusterCreation> step) {
        try {
            step.accept(new ClusterCreation(node));
            return null;
        } catch (Failure failed) {
            nextAttemptNanos = System.nanoTime() + backoff.toNanos();
            backoff = Collections.min(List.of(backoff.multipliedBy(2), BACKOFF_MAX));
            return String.valueOf(failed.getMessage());
        }
    }
}
