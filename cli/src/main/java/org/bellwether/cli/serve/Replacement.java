package org.bellwether.cli.serve;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.ClusterId;
import org.bellwether.cli.client.ClusterStatus;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Answer;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.NodeJson;
import org.bellwether.cli.client.ServerProblem;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.server.config.ListenCheck;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.DamagedFolder;
import org.bellwether.server.folder.JoinFiles;
import org.slf4j.Logger;

/// Replaces a node that has a damaged log by a new one, for `--rejoin`.
///
/// The node joins first, and sets its data aside afterwards. The answer to a join proves that the
/// cluster has committed an entry while this node was silent. So a majority of the others has every
/// earlier committed entry, and no acknowledged write is only on this disk. `/readyz` proves less,
/// because a node reports it for a while after it has lost its quorum.
///
/// The node opens no port while it waits. To `--bootstrap` and `bell init`, it is a node that may
/// have data.
final class Replacement {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final DamagedFolder damaged;
    private final NewNode node;
    private final NodeClient client;
    private final Logger log;

    Replacement(DamagedFolder damaged, NewNode node, Logger log) {
        this.damaged = damaged;
        this.node = node;
        this.client = node.contacts().client(TIMEOUT);
        this.log = log;
    }

    /// Returns when the data directory holds the new node.
    ///
    /// @throws StartException if waiting cannot help
    void run() throws StartException {
        var cluster = damaged.cluster();
        var self = node.config().newNodeAddresses().http();
        if (node.contacts().nodes().stream().allMatch(self::equals))
            throw damaged.refusalBecause("it knows no other node");
        ListenCheck.refuseIfTaken(node.config());
        log.error("{}. Once the other nodes have committed a write without this one, it sets its"
                + " data aside, and joins as a new node. {}", damaged.problem(), damaged.waysOut());
        var answer = awaitJoin(cluster);
        var copy = damaged.setAside(cluster);
        log.warn("joining as a new node, which needs space for a second copy of the data. The old"
                + " one is in {}, which you can delete once this node is ready", copy);

        Joining.createFolder(damaged.dir(), answer);
        DamagedFolder.finishSettingAside(damaged.dir());
    }

    private Answer awaitJoin(ClusterId cluster) throws StartException {
        var logged = "";
        while (true) {
            try {
                return join(cluster);
            } catch (Failure notYet) {
                var why = String.valueOf(notYet.getMessage());
                if (!why.equals(logged))
                    log.warn("this node keeps its data, and waits for its cluster: {}", why);
                logged = why;
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    /// Makes one attempt. Writes only the nonce, and only if the cluster seems to work.
    ///
    /// @throws Failure if it does not lead to an answer of this cluster
    Answer join(ClusterId cluster) throws StartException {
        var ready = client.ask(Call.get("/readyz"));
        if (ready.status() != 200)
            throw new Failure(Exit.UNAVAILABLE, ready.node() + " is not ready");
        var contact = client.only(ready.node());
        // Another cluster must not get a member. A token does not permit reading the ID.
        if (!node.contacts().isInvited())
            require(cluster, ClusterStatus.of(contact.ask(Call.get("/v1/cluster"))).cluster(),
                    ready);
        var answer = contact.ask(Joining.call(node, new JoinFiles(damaged.dir()).nonce()));
        if (answer.status() != 200) throw ServerProblem.failure(answer);
        require(cluster, NodeJson.text(NodeJson.object(answer), "cluster_id"), answer);
        return answer;
    }

    /// A recovered cluster does not count, because it may lack writes that this node has.
    private static void require(ClusterId own, String found, Answer from) {
        if (!found.equals(own.toString()))
            throw new Failure(Exit.NO, from.node() + " belongs to another cluster, " + found);
    }
}
