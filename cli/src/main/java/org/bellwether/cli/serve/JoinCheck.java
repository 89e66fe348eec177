package org.bellwether.cli.serve;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Address;
import org.bellwether.cli.client.ClusterStatus;
import org.bellwether.cli.client.Credentials;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.OtherClusterFailure;
import org.bellwether.cli.login.LocalNodes;
import org.bellwether.cli.login.LoginOptions;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.server.folder.FolderCluster;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Finds out whether `--join` names another cluster than the one in the folder.
///
/// A node that has created a cluster for itself alone is refused then: it was probably started once for a try. Every other
/// node starts without waiting, and only warns. Its contact may have lost its disk and created a new cluster, and that must
/// not stop the members of the real one.
///
/// @param hasToken whether the node was given a token, which only secure clusters have
/// @param mayBeAlone whether `--bootstrap` explains a cluster of one node
record JoinCheck(Path dir, List<Address> contacts, boolean hasToken, boolean mayBeAlone,
        Logger log) implements FolderCluster.Check {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String ADVICE = ". To join, stop the node and move the directory"
            + " aside. To keep the cluster in the directory, omit --join";

    @Override
    public @Nullable String refusalOf(FolderCluster cluster) {
        if (!cluster.isAlone()) {
            startThread(() -> {
                var other = findOtherCluster(cluster);
                if (other != null) log.warn("--join has no effect: {}", describe(cluster, other));
            });
            return null;
        }
        var other = hasToken && !cluster.isSecure() ? "the token" : findOtherCluster(cluster);
        if (other != null) return describe(cluster, other);
        if (mayBeAlone) return null;
        log.warn("--join has no effect: {} holds cluster {}, which has no other node{}", dir,
                cluster.id(), ADVICE);
        return null;
    }

    private String describe(FolderCluster cluster, String other) {
        return "%s holds cluster %s, but %s belongs to another cluster%s".formatted(dir,
                cluster.id(),
                other, ADVICE);
    }

    /// Asks all contacts at once. Returns null if none is known to be of another cluster.
    private @Nullable String findOtherCluster(FolderCluster cluster) {
        Credentials login;
        try {
            login = LoginOptions.ofNode(cluster.isSecure() ? LocalNodes.in(dir) : null);
        } catch (Failure damaged) {
            // The start writes the files of the login again.
            return null;
        }
        if (cluster.isSecure() && login.tls() == null) return null;
        var answers = contacts.stream().map(contact -> CompletableFuture
                .supplyAsync(() -> isOfOtherCluster(contact, login, cluster),
                        JoinCheck::startThread))
                .toList();
        for (int i = 0; i < contacts.size(); i++) {
            if (answers.get(i).join()) return "the node at " + contacts.get(i);
        }
        return null;
    }

    private static boolean isOfOtherCluster(Address contact, Credentials login,
            FolderCluster cluster) {
        try {
            var answer = new NodeClient(List.of(contact), TIMEOUT, login)
                    .ask(Call.get("/v1/cluster"));
            return answer.status() == 200
                    && !ClusterStatus.of(answer).cluster().equals(cluster.id().toString());
        } catch (Failure noAnswer) {
            return noAnswer instanceof OtherClusterFailure;
        }
    }

    private static void startThread(Runnable task) {
        Thread.ofPlatform().daemon().name("join-check").start(task);
    }
}
