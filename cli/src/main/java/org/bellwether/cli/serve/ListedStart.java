package org.bellwether.cli.serve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.frontend.security.Authority;
import org.bellwether.node.bootstrap.EmptyNode;
import org.bellwether.server.WaitingNode;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.AtomicFile;
import org.bellwether.server.folder.FolderCluster;
import org.bellwether.server.folder.RemovedFolder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// The start of a node with `--nodes`, beyond what `--bootstrap` does.
///
/// The only member of a cluster is its own majority, and its disk cannot tell whether another listed
/// node serves under the same name: it may be an old copy, or one of two imports from Redis. So it
/// waits at each start, until all other listed nodes run and are empty or removed.
record ListedStart(Path dir, NodeList list, Authority secret, Logger log) {
    private static final String FILE = "nodes";
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    /// Whether the directory has held a node of a listed cluster, which has newer data than any
    /// files of Redis.
    boolean wasMember() {
        return Files.exists(dir.resolve(FILE));
    }

    SecretAdoption adoption() {
        return new SecretAdoption(dir, secret);
    }

    /// Tells the others that this node was removed, until the result is closed.
    WaitingNode answerAsRemoved(NewNode node) throws StartException {
        return answer(node, EmptyNode.removed(RemovedFolder.nodeIn(dir), node.contacts().names()));
    }

    /// Returns a check that blocks until the node may serve.
    ///
    /// @param hasJoined whether this process has joined the listed cluster, or has created it
    FolderCluster.Check check(NewNode node, boolean hasJoined) {
        return cluster -> {
            if (!hasJoined && cluster.peers().isEmpty()) awaitOthers(node, cluster);
            noteMembership();
            return hasJoined ? null : refusalOf(cluster);
        };
    }

    private void awaitOthers(NewNode node, FolderCluster cluster) throws StartException {
        if (list.hosts().size() == 1) return;
        log.info(
                "this node has data, and serves it once the others of {} run and are empty. If they"
                        + " are gone for good, list only {}",
                list, list.self());
        var state = EmptyNode.withData(UUID.randomUUID(), node.contacts().names(),
                cluster.removed());
        var attempts = new UnattendedStart(node, state, log);
        try (var _ = answer(node, state)) {
            while (!attempts.attempt())
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    private static WaitingNode answer(NewNode node, EmptyNode state) throws StartException {
        return WaitingNode.open(node.config(), state, new Founding(node, state.reply().id()));
    }

    private void noteMembership() throws StartException {
        try {
            if (!wasMember()) AtomicFile.replace(dir.resolve(FILE), new byte[0]);
        } catch (IOException broken) {
            throw cannotUse(dir, broken);
        }
    }

    /// Compares the members with the list. A shorter one removes no node, because it may be a mistake.
    private @Nullable String refusalOf(FolderCluster cluster) {
        var peers = cluster.peers().stream()
                .map(peer -> peer.peer().host().toLowerCase(Locale.ROOT)).toList();
        var unlisted = peers.stream().filter(host -> !list.hosts().contains(host)).toList();
        if (!unlisted.isEmpty()) {
            log.warn(
                    "these members are not in the list of nodes: {}. To remove them, run"
                            + " `bell scale --keep {}` while the cluster has a quorum",
                    String.join(", ", unlisted), list);
        }
        var strangers = list.hosts().stream()
                .filter(host -> !peers.contains(host) && !host.equals(list.self())).toList();
        return strangers.isEmpty()
                ? null
                : new OtherClusterWatch(cluster.id(), strangers, secret).start();
    }

    private static StartException cannotUse(Path dir, IOException broken) {
        return new StartException("cannot use " + dir + ": " + FailureReason.of(broken), broken);
    }
}
