package org.bellwether.embedded;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.Command;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.api.Result;
import org.bellwether.api.SecurityRecord;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.AccessFiles;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.server.start.Answer;
import org.bellwether.server.start.Directory;
import org.bellwether.server.start.NodeCalls;
import org.bellwether.server.start.NodeStart;
import org.bellwether.server.start.PeerRequests;
import org.bellwether.server.start.Performer;
import org.bellwether.server.start.Proof;
import org.bellwether.server.start.StartOptions;
import org.bellwether.server.start.StartOptions.Mode;
import org.bellwether.server.start.StartStep;
import org.jspecify.annotations.Nullable;

/// Performs the start of a node in an application, which waits for its cluster for a minute at most.
final class EmbeddedStart implements Performer<RunningNode>, AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final NodeConfig config;
    private final StartOptions options;
    private final @Nullable KeyValueClient member;
    private final Map<Proof, HttpCalls> calls = new EnumMap<>(Proof.class);
    private final long startNanos = System.nanoTime();

    private EmbeddedStart(NodeConfig config, Mode mode, List<Address> contacts,
            @Nullable KeyValueClient member) {
        this.config = config;
        this.member = member;
        boolean isSecure = member == null
                ? mode == Mode.NEW && config.adminPassword() != null
                : securityOf(member).version() > 0;
        var proof = mode == Mode.JOIN && config.token() != null
                ? Proof.TOKEN
                : isSecure ? Proof.MISSING : Proof.NONE;
        this.options = new StartOptions(config.directory(), mode, config.name(), contacts,
                StartOptions.Place.UNLISTED, proof, false, false);
    }

    /// @param member a node in this process that is asked in place of the contacts; null if none is
    static RunningNode run(NodeConfig config, Mode mode, List<Address> contacts,
            @Nullable KeyValueClient member) throws NodeStartException {
        if (mode != Mode.RESUME && exists(config))
            throw new NodeStartException(config.directory() + " holds a node already; start it");
        try (var ports = new FreePorts();
                var start = new EmbeddedStart(config.withPortsFrom(ports), mode, contacts,
                        member)) {
            return NodeStart.run(start.options, start);
        } catch (StartException refused) {
            throw failure(refused);
        }
    }

    static boolean exists(NodeConfig config) throws NodeStartException {
        try {
            return Bootstrap.isNode(config.directory());
        } catch (StartException refused) {
            throw failure(refused);
        }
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
    public ServerConfig configOfMember() {
        return config.forServer(false);
    }

    @Override
    public ServerConfig configOfNewNode(boolean hadNode) {
        return config.forServer(true);
    }

    @Override
    public void onDirectory(Directory directory) throws StartException {
        if (directory instanceof Directory.Empty && options.mode() == Mode.RESUME) {
            throw new StartException("there is no node in " + config.directory()
                    + ". If it was lost, remove the node from its cluster, and join as a new one");
        }
    }

    @Override
    public NodeCalls calls(Proof proof) {
        return calls.computeIfAbsent(proof, this::open);
    }

    private HttpCalls open(Proof proof) {
        var token = config.token();
        if (proof == Proof.TOKEN && token != null)
            return new HttpCalls(ClientTls.recognising(token.fingerprint()), token.authorization());
        try {
            var own = proof == Proof.OWN ? AccessFiles.read(config.directory()) : null;
            if (own != null)
                return new HttpCalls(ClientTls.trusting(own.authorities()), own.authorization());
        } catch (IOException | IllegalArgumentException corrupt) {
            // The cluster then refuses the node, and says why.
        }
        return new HttpCalls(null, null);
    }

    @Override
    public Answer join(StartStep.Join step, Command.Join command) {
        if (member == null || !step.contacts().isEmpty())
            return PeerRequests.join(calls(step.proof()), step.contacts(), command);
        Outcome outcome = null;
        try {
            outcome = member.write(command, Ack.QUORUM, HttpCalls.TIMEOUT).join();
            return new Answer.Admitted((Result.Joined) outcome.orThrow().result(),
                    securityOf(member));
        } catch (OutcomeException | CompletionException failed) {
            var why = String
                    .valueOf((failed.getCause() == null ? failed : failed.getCause()).getMessage());
            return outcome == null || outcome instanceof Outcome.Refused
                    ? new Answer.Rejected(why, Answer.Reason.CONFLICT)
                    : new Answer.NotYet(why);
        }
    }

    /// A closed node fails the join itself.
    private static SecurityRecord securityOf(KeyValueClient member) {
        return member.security().exceptionally(_ -> SecurityRecord.NONE).join();
    }

    @Override
    public void create() throws StartException {
        var password = config.adminPassword();
        if (password == null) {
            Bootstrap.createSingleNodeCluster(config.forServer(true), options.nameAsFirst());
        } else {
            Bootstrap.createSecureCluster(config.forServer(true), options.nameAsFirst(),
                    InitialSecurity.create(null, password, true, System.currentTimeMillis())
                            .withoutInvitation());
        }
    }

    @Override
    public boolean pause(StartStep.Wait step) throws StartException {
        if (Thread.currentThread().isInterrupted())
            throw new StartException("interrupted while joining");
        if (System.nanoTime() - startNanos > WAIT_MAX.toNanos())
            throw new StartException("gave up after a minute: " + step.reason());
        LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        return false;
    }

    @Override
    public RunningNode resume(NodeDirectory dir, ServerConfig settings) throws StartException {
        return new RunningNode(dir, settings);
    }

    @Override
    public void close() {
        calls.values().forEach(HttpCalls::close);
    }
}
