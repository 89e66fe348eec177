package org.bellwether.resp;

import io.netty.channel.IoEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.PatientCaller;
import org.bellwether.api.Read;
import org.bellwether.machine.Machine;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.loop.InvariantChecks;
import org.bellwether.node.loop.ThreadLoop;
import org.bellwether.node.requests.KnownLeader;
import org.bellwether.node.requests.RequestId;
import org.bellwether.node.requests.SentRequests;
import org.bellwether.node.requests.UnknownOutcomes;
import org.bellwether.node.waits.WaitHost;
import org.bellwether.node.waits.WaitParts;
import org.bellwether.node.waits.Waits;
import org.bellwether.transport.PeerMessage;

/// Lets a [FakeStore] wait with the real parts, as a leader without peers.
record FakeWaitHost(KeyValueStore store, NodeId self) implements WaitHost {
    /// Returns waits that get their ticks from the loop, as long as it runs.
    Waits start(IoEventLoop loop, Machine machine) {
        var config = ClusterConfig.DEFAULT;
        var checks = InvariantChecks.ofProcess(_ -> {});
        var waits = new Waits(new WaitParts(self, this, new ThreadLoop(loop), machine, config,
                store.limits(),
                new SentRequests(self, config, Limits.DEFAULT, new UnknownOutcomes(), checks, 1),
                () -> false, _ -> {}, checks));
        var _ = loop.scheduleAtFixedRate(waits::onTick, 0, config.tick().toMillis(),
                TimeUnit.MILLISECONDS);
        return waits;
    }

    @Override
    public KnownLeader leader() {
        return new KnownLeader(self, 1);
    }

    @Override
    public boolean holdsBackWrites(long term) {
        return false;
    }

    @Override
    public long stalledNanos() {
        return store.stalledNanos();
    }

    @Override
    public boolean acceptsWrites() {
        return true;
    }

    @Override
    public Duration silence(NodeId peer) {
        return Duration.ZERO;
    }

    @Override
    public List<NodeId> linkedPeers() {
        return List.of();
    }

    @Override
    public long appliedSecurityVersion() {
        return 0;
    }

    @Override
    public long loggedSecurityVersion() {
        return 0;
    }

    @Override
    public boolean hasLoggedSecurity(NodeId member) {
        return true;
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        throw new IllegalStateException("there is no other node");
    }

    @Override
    public void write(RequestId.BlockedPop id, Command command, Duration timeout,
            PatientCaller reply) {
        store.write(command, timeout, reply);
    }

    @Override
    public void read(Read read, Consistency consistency, Duration timeout,
            Consumer<Outcome> reply) {
        store.read(read, consistency, timeout, reply);
    }

    @Override
    public void awaitCaughtUp(Duration timeout, Consumer<Outcome> reply) {
        store.awaitCaughtUp(Consistency.LINEARIZABLE, timeout, reply);
    }
}
