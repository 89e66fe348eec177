package org.bellwether.cli.serve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.SecurityRecord;
import org.bellwether.cli.client.ClusterStatus;
import org.bellwether.cli.client.Credentials;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Answer;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.NodeJson;
import org.bellwether.cli.client.ServerProblem;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.node.bootstrap.EmptyNode;
import org.bellwether.server.WaitingNode;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.JoinFiles;
import org.bellwether.server.offline.BackupRestore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Asks a cluster to add this node, and creates its data folder from the answer.
///
/// While no node of a cluster answers, this one waits and asks again, always with the same nonce, so
/// that it joins only once. Meanwhile `bell init` or `--bootstrap` can make it the first node
/// of a new cluster.
final class Joining {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final String NEEDS_TOKEN = "; `bell invite` prints the command with which a node joins";

    private final NewNode node;
    private final ServerConfig config;
    private final Contacts contacts;
    private final Logger log;
    private final NodeClient client;
    private @Nullable WaitingNode waiting;
    /// Null unless this node is the one that creates the cluster.
    private @Nullable UnattendedStart unattended;

    Joining(NewNode node, Logger log) {
        this.node = node;
        this.config = node.config();
        this.contacts = node.contacts();
        this.log = log;
        this.client = contacts.client(TIMEOUT);
    }

    /// Returns when the data folder holds a node.
    ///
    /// @throws Failure if the cluster refuses this node
    void join() throws StartException {
        if (node.options().restore() != null) BackupRestore.discardUnfinished(config.dir());
        var nonce = nonce();
        var files = new JoinFiles(config.dir());
        var state = new EmptyNode(nonce, contacts.names(),
                files.reservation(), files::saveReservation);
        // `bell` on this machine finds the data directory by this open file.
        try (var _ = Files.newInputStream(config.dir().resolve(JoinFiles.NONCE))) {
            var answer = ask(call(node, nonce), state);
            if (answer != null) createFolder(config.dir(), answer);
        } catch (IOException broken) {
            throw new StartException("cannot use " + config.dir() + ": " + broken.getMessage(),
                    broken);
        } finally {
            if (waiting != null) waiting.close();
        }
    }

    private UUID nonce() throws StartException {
        try {
            return Bootstrap.nonce(config);
        } catch (StartException refused) {
            if (refused.exposed() == null) throw refused;
            throw new Failure(Exit.USAGE, refused.exposed()
                    + " can be reached by other machines, and"
                    + " this node has no token. For a secure cluster, `bell invite` prints the command"
                    + " with which a node joins; for an open one, --insecure allows the address");
        }
    }

    /// Returns the request to join.
    static Call call(NewNode node, UUID nonce) throws StartException {
        var config = node.config();
        var told = config.newNodeAddresses();
        return Call.of("POST", "/v1/cluster/join?nonce=" + nonce + "&name="
                + NodeClient.escape(node.name()) + "&peer="
                + NodeClient.escape(told.peer().toString()) + "&http="
                + NodeClient.escape(told.http().toString())
                + (config.placement().isStandby() ? "&standby=true" : "")).asRepeatable();
    }

    /// Returns the answer of a cluster, or null if this node has created one.
    private @Nullable Answer ask(Call call, EmptyNode state) throws StartException {
        String logged = "";
        while (true) {
            Failure failure;
            boolean retry = false;
            try {
                long ticket = state.joinTicket();
                var answer = client.ask(call);
                if (answer.status() == 200 && state.beginJoining(ticket)) return answer;
                failure = answer.status() == 200
                        ? new Failure(Exit.UNAVAILABLE, "a new cluster is being created")
                        : ServerProblem.failure(answer);
            } catch (Failure failed) {
                failure = failed;
                // A TLS handshake also fails if the other node closes its port to start the cluster.
                retry = node.options().isEnabled();
            }
            retry |= failure.exitCode() == Exit.UNKNOWN || failure.exitCode() == Exit.UNAVAILABLE;
            if (!retry) {
                throw new Failure(failure.exitCode(), "could not join: " + String
                        .valueOf(failure.getMessage()).replace(Credentials.ADVICE, NEEDS_TOKEN));
            }
            // The same line twice a second would hide others.
            String why = String.valueOf(failure.getMessage());
            if (!why.equals(logged))
                log.info("could not join yet, retrying: {}", node.options().reword(why));
            logged = why;
            if (contacts.isInvited()) {
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
                continue;
            }
            if (waiting == null) waiting = openWaitingNode(state);
            if (unattended != null && unattended.attempt()) return null;
            if (waiting.awaitFounded(RETRY_INTERVAL)) return null;
        }
    }

    private WaitingNode openWaitingNode(EmptyNode state) throws StartException {
        var self = config.newNodeAddresses().http();
        var first = contacts.nodes().getFirst();
        var opened = WaitingNode.open(config, state, new Founding(node, state.reply().id()));
        if (!node.options().isEnabled()) {
            log.info("waiting for a cluster to join. If there is none yet, create it once, with"
                    + " `bell init --node {}`", self);
        } else if (self.equals(first) && config.placement().isStandby()) {
            log.warn("waiting for a cluster to join. A standby creates none, so list another node"
                    + " first in --join");
        } else if (self.equals(first)) {
            unattended = new UnattendedStart(node, state, log);
        } else {
            log.info("waiting for a cluster to join. If there is none yet, the node that advertises"
                    + " {} creates it; this one advertises {}", first, self);
        }
        return opened;
    }

    /// Creates the node that a cluster has accepted with this answer.
    static void createFolder(Path dir, Answer answer) throws StartException {
        var fields = NodeJson.object(answer.body());
        try {
            var members = new ArrayList<Member>();
            for (var row : ClusterStatus.members(fields)) {
                members.add(new Member(NodeId.parse(row.id()), row.name(), row.voter(),
                        Address.parse(row.peer()), Address.parse(row.http())));
            }
            Bootstrap.createJoiningNode(dir, NodeId.parse(NodeJson.text(fields, "node_id")),
                    new ClusterId(UUID.fromString(NodeJson.text(fields, "cluster_id"))),
                    Base64.getDecoder().decode(NodeJson.text(fields, "bootstrap_b64")), members,
                    security(fields));
        } catch (IllegalArgumentException garbled) {
            throw new Failure(Exit.UNAVAILABLE,
                    answer.node() + " sent an invalid answer: " + garbled.getMessage());
        }
    }

    private static SecurityRecord security(Map<?, ?> fields) {
        long version = NodeJson.number(fields, "security_version");
        return version <= 0
                ? SecurityRecord.NONE
                : new SecurityRecord(version, Bytes.wrap(
                        Base64.getDecoder().decode(NodeJson.text(fields, "security_b64"))));
    }
}
