package org.bellwether.daemon.serve;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Address;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.contract.checks.SelfCheck;
import org.bellwether.daemon.client.ClusterStatus;
import org.bellwether.daemon.client.Credentials;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.daemon.client.ServerProblem;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.daemon.terminal.FailureReason;
import org.bellwether.frontend.security.Authority;
import org.bellwether.server.Server;
import org.bellwether.server.directory.AdoptedSecrets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the secret of `--nodes` the CA of an existing cluster, by the steps of `bell ca rotate`.
///
/// The rotation begins only when all members have the same secret, so a wrong one on a single node
/// changes nothing. A node adopts each secret once: a key that a later rotation has replaced may be
/// stolen, and an old configuration must not bring it back.
final class SecretAdoption {
    private static final String PATH = "/v1/security";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    /// A rolling restart passes through obstacles that need no operator.
    private static final Duration QUIET_TIME = Duration.ofSeconds(15);

    private final Logger log = LoggerFactory.getLogger("bell");
    private final Path dir;
    private final Authority secret;
    private final String fingerprint;
    private final AdoptedSecrets adopted;
    private @Nullable NodeClient client;
    private List<Authority> authoritiesOfClient = List.of();

    SecretAdoption(Path dir, Authority secret) {
        this.dir = dir;
        this.secret = secret;
        this.fingerprint = AuthorityTrust.fingerprint(secret.certificate());
        this.adopted = AdoptedSecrets.readIn(dir);
        if (adopted.isCorrupt()) {
            log.warn("{} is corrupt. The node repairs it if its secret is the cluster's. To adopt a"
                    + " new secret instead, delete the file, and restart the node",
                    dir.resolve(AdoptedSecrets.NAME));
        }
    }

    /// Returns null if this node must not adopt its secret.
    @Nullable
    String wantedFingerprint() { return adopted.mayContain(fingerprint) ? null : fingerprint; }

    void start(Server server) {
        Thread.ofPlatform().daemon().name("secret").start(() -> run(server));
    }

    private void run(Server server) {
        String logged = null;
        String last = null;
        long sinceNanos = 0;
        while (wantedFingerprint() != null && !isInEffect(server)) {
            var obstacle = step(server);
            if (!Objects.equals(obstacle, last)) sinceNanos = System.nanoTime();
            last = obstacle;
            if (obstacle != null && !obstacle.equals(logged)
                    && System.nanoTime() - sinceNanos > QUIET_TIME.toNanos()) {
                log.warn("the cluster has not adopted this node's secret yet: {}", obstacle);
                if (logged == null) addCheckTo(server);
                logged = obstacle;
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
        if (client != null)
            log.info("the cluster has adopted the secret; clients with TLS need the new ca.pem");
        if (wantedFingerprint() != null || isInEffect(server)) remember();
        if (logged == null) addCheckTo(server);
    }

    private boolean isInEffect(Server server) { return server.authorities().indexOf(secret) == 0; }

    private void addCheckTo(Server server) {
        server.addSelfCheck(SelfCheck.JOIN, () -> {
            if (!server.authorities().contains(secret)) {
                throw new IOException("its secret is not the cluster's. Give all nodes the present"
                        + " one, or a new one from `bell ca secret`");
            }
        });
    }

    /// Takes the next step of the rotation, and returns why it cannot; otherwise null.
    private @Nullable String step(Server server) {
        var authorities = server.authorities();
        if (authorities.isEmpty()) return "it is insecure; run `bell secure` first";
        if (client == null || !authorities.equals(authoritiesOfClient)) {
            client = new NodeClient(List.of(server.self().http()), TIMEOUT,
                    Credentials.ofAuthority(authorities.getFirst()));
            authoritiesOfClient = authorities;
        }
        try {
            var rotate = Call.of("POST", PATH + "/rotate?finish=true");
            if (!authorities.contains(secret)) {
                var objection = findObjection(client);
                if (objection != null) return objection;
                rotate = Call.json("POST", PATH + "/rotate",
                        Map.of("authority", secret.secretPem()));
            }
            var answer = client.ask(rotate);
            return answer.status() == 200 ? null : ServerProblem.of(answer);
        } catch (Failure failed) {
            return String.valueOf(failed.getMessage());
        }
    }

    private @Nullable String findObjection(NodeClient own) {
        for (var member : ClusterStatus.of(own.ask(Call.get("/v1/cluster"))).members()) {
            try {
                var status = NodeJson
                        .object(own.only(Address.parse(member.http())).ask(Call.get(PATH)));
                if (!fingerprint.equals(status.get("wanted_fingerprint")))
                    return member.http() + " has another secret, or none";
            } catch (Failure silent) {
                return member.http()
                        + " does not answer as a member. Only if it has lost its data, run"
                        + " `bell remove " + member.name() + "`; it then joins again";
            }
        }
        return null;
    }

    private void remember() {
        try {
            adopted.addIn(dir, fingerprint);
        } catch (IOException broken) {
            log.warn("cannot write {}: {}", dir.resolve(AdoptedSecrets.NAME),
                    FailureReason.of(broken));
        }
    }
}
