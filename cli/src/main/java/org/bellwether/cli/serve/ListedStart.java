package org.bellwether.cli.serve;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Address;
import org.bellwether.api.Member;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.frontend.security.Authority;
import org.bellwether.node.bootstrap.EmptyNode;
import org.bellwether.server.WaitingNode;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.AtomicFile;
import org.bellwether.server.folder.FolderCluster;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// The start of a node with `--nodes`, beyond what `--bootstrap` does.
///
/// A one-node cluster can get a list at any time, and so can the data just imported from Redis. Two
/// of them would serve different data under one name. So such a node first waits until all other
/// listed nodes run and are empty. A file then notes the list, and later starts do not wait.
record ListedStart(Path dir, NodeList list, Authority secret, Logger log) {
    private static final String FILE = "nodes";
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    /// Whether the directory has held a node of a listed cluster, which has newer data than any
    /// files of Redis.
    boolean wasMember() { return Files.exists(dir.resolve(FILE)); }

    /// Returns when the node in the directory may serve.
    ///
    /// @param hasJoined whether this process has joined the listed cluster, or has created it
    SecretAdoption prepare(NewNode node, boolean hasJoined) throws StartException {
        var file = dir.resolve(FILE);
        var content = list + "\n";
        try {
            boolean isNewList = !wasMember() || !Files.readString(file).equals(content);
            if (isNewList && (hasJoined || awaitOthersIfAlone(node)))
                AtomicFile.replace(file, content.getBytes(StandardCharsets.UTF_8));
            return new SecretAdoption(dir, secret);
        } catch (IOException broken) {
            throw cannotUse(dir, broken);
        }
    }

    /// Returns false if the log does not tell whether the node is alone.
    private boolean awaitOthersIfAlone(NewNode node) throws StartException {
        Member alone;
        try {
            alone = SoleMember.in(dir);
        } catch (StartException reportedByTheStart) {
            return false;
        }
        if (alone != null) awaitEmptyNodes(node, alone.id().uuid());
        return true;
    }

    private void awaitEmptyNodes(NewNode node, UUID id) throws StartException {
        log.info("this node has data, and serves it once the others of {} run and are empty", list);
        var state = EmptyNode.withData(id,
                node.contacts().nodes().stream().map(Address::toString).toList());
        var attempts = new UnattendedStart(node, state, log);
        try (var _ = WaitingNode.open(node.config(), state, new Founding(node, id))) {
            while (!attempts.attempt())
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    /// Compares the members with the list. A shorter one removes no node, because it may be a mistake.
    @Nullable
    String refusalOf(FolderCluster cluster) {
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
                : new OtherClusterWatch(cluster.id(), strangers, secret).start(!peers.isEmpty());
    }

    private static StartException cannotUse(Path dir, IOException broken) {
        return new StartException("cannot use " + dir + ": " + FailureReason.of(broken), broken);
    }
}
