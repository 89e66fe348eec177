package org.bellwether.bench.micro;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Event;
import org.bellwether.raft.Message;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.raft.Synced;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/// Measures Raft without disk and network. One benchmark proposes an entry and waits until all
/// three cores have delivered it. The others measure two events of the leader: the proposal, and
/// the acknowledgement that commits the entry.
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class RaftBenchmark {
    private static final byte[] PAYLOAD = new byte[150];
    /// Several entries per call, so that the time measurement itself does not count. The leader
    /// must be able to send them all without an acknowledgement.
    private static final int EVENTS = 16;

    @State(Scope.Thread)
    public static class Cluster {
        private final ThreeCores cores = new ThreeCores();
    }

    @Benchmark
    public long round(Cluster cluster) {
        cluster.cores.handle(ThreeCores.LEADER, propose());
        // The commit index is part of the next message.
        cluster.cores.handle(ThreeCores.LEADER, new Event.Tick());
        return cluster.cores.leader().appliedIndex();
    }

    private static Event propose() {
        return new Event.Propose(List.of(PAYLOAD));
    }

    /// A leader whose followers do not run. The benchmark creates their acknowledgements.
    private static final class LeaderOnly {
        private final Raft raft = new ThreeCores().leader();

        Position propose() {
            raft.handle(RaftBenchmark.propose());
            return raft.last();
        }

        void sync() {
            raft.handle(new Event.DiskSynced(new Synced(raft.last(), raft.ballot())));
        }

        Event ack(NodeId from, Position matched) {
            return new Event.Received(from,
                    new Message.AppendAck(raft.ballot().term(), matched));
        }

        void settle() {
            sync();
            for (var follower : ThreeCores.FOLLOWERS)
                raft.handle(ack(follower, raft.last()));
            if (raft.appliedIndex() != raft.last().index())
                throw new IllegalStateException("not everything is committed");
        }
    }

    @State(Scope.Thread)
    public static class Settled {
        private final LeaderOnly leader = new LeaderOnly();

        @Setup(Level.Invocation)
        public void settle() {
            leader.settle();
        }
    }

    @Benchmark
    @OperationsPerInvocation(EVENTS)
    public void propose(Settled state, Blackhole hole) {
        for (int i = 0; i < EVENTS; i++)
            hole.consume(state.leader.raft.handle(propose()));
    }

    /// Entries that the leader has synced and sent. Each has the acknowledgement of one follower,
    /// which makes a majority.
    @State(Scope.Thread)
    public static class Proposed {
        private final LeaderOnly leader = new LeaderOnly();
        private final List<Event> acks = new ArrayList<>();

        @Setup(Level.Invocation)
        public void propose() {
            leader.settle();
            acks.clear();
            for (int i = 0; i < EVENTS; i++)
                acks.add(leader.ack(ThreeCores.FOLLOWERS.getFirst(), leader.propose()));
            leader.sync();
        }
    }

    @Benchmark
    @OperationsPerInvocation(EVENTS)
    public void acknowledge(Proposed state, Blackhole hole) {
        for (var ack : state.acks)
            hole.consume(state.leader.raft.handle(ack));
    }
}
