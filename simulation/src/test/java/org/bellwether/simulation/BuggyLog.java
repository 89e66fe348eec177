package org.bellwether.simulation;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.bellwether.disk.Disk;
import org.bellwether.log.CorruptLogException;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.LogStore;
import org.bellwether.log.Recovered;
import org.bellwether.log.Runway;
import org.bellwether.log.SegmentedLog;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Synced;
import org.bellwether.simulation.invariants.ObservedLog;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.SimulatedDisk;
import org.jspecify.annotations.Nullable;

/// The real log behind a wrapper that breaks one promise of [LogStore].
abstract class BuggyLog implements LogStore {
    LogStore real;

    private BuggyLog(LogStore real) {
        this.real = real;
    }

    /// Reports every sync, but syncs only sometimes.
    static LogStore skipsSyncs(LogStore real) {
        return new BuggyLog(real) {
            private Position last = Position.NONE;
            private Ballot ballot = Ballot.INITIAL;
            private int syncs;

            @Override
            public Recovered open() throws IOException {
                var recovered = real.open();
                last = recovered.last();
                ballot = recovered.ballot();
                return recovered;
            }

            @Override
            public boolean write(Persist group) throws IOException {
                if (group.ballot() != null) ballot = group.ballot();
                if (!group.entries().isEmpty()) last = group.entries().getLast().position();
                return real.write(group);
            }

            @Override
            public Synced sync() throws IOException {
                return ++syncs % 4 == 0 ? real.sync() : new Synced(last, ballot);
            }
        };
    }

    /// Replaces a corrupt log by a new one, as if it could be repaired like the tables.
    static LogStore forgetsCorruptLog(LogStore observed) {
        return new BuggyLog(observed) {
            @Override
            public Recovered open() throws IOException {
                try {
                    return real.open();
                } catch (CorruptLogException corrupt) {
                    real = emptyLogFor((ObservedLog) observed);
                    return real.open();
                }
            }
        };
    }

    private static LogStore emptyLogFor(ObservedLog old) throws IOException {
        var membership = Objects.requireNonNull(old.invariants().committedMembership());
        var identity = new Identity(membership.members().get(old.node()).id(),
                membership.cluster());
        var disk = new SimulatedDisk(old.world(), new Chance(1), old.node(), 100);
        var config = new LogConfig(2 * Disk.BLOCK_BYTES, 4096, 4096);
        SegmentedLog.create(disk, config, identity, membership.bootstrapEntry());
        return new ObservedLog(old.node(), new SegmentedLog(disk, config, identity),
                old.invariants(), old.world());
    }

    /// Stores the term without the vote.
    static LogStore forgetsVote(LogStore real) {
        return new BuggyLog(real) {
            private Ballot ballot = Ballot.INITIAL;

            @Override
            public Recovered open() throws IOException {
                var recovered = real.open();
                ballot = recovered.ballot();
                return recovered;
            }

            @Override
            public boolean write(Persist group) throws IOException {
                var cast = group.ballot();
                if (cast != null) ballot = cast;
                return real.write(new Persist(cast == null ? null : new Ballot(cast.term(), null),
                        group.truncateFrom(), group.entries(), group.commitIndex()));
            }

            @Override
            public Synced sync() throws IOException {
                return new Synced(real.sync().last(), ballot);
            }
        };
    }

    static LogStore withRunways(LogStore real, UnaryOperator<Runway> bug) {
        return new BuggyLog(real) {
            @Override
            public @Nullable Runway runway() throws IOException {
                var runway = real.runway();
                return runway == null ? null : bug.apply(runway);
            }
        };
    }

    /// Considers the whole log committed after a restart.
    static LogStore appliesTail(LogStore real) {
        return new BuggyLog(real) {
            @Override
            public Recovered open() throws IOException {
                var kept = real.open();
                return new Recovered(kept.ballot(), kept.base(), kept.termStarts(), kept.last(),
                        kept.last().index(), List.of(), kept.memberships());
            }
        };
    }

    @Override
    public Recovered open() throws IOException {
        return real.open();
    }

    @Override
    public List<Entry> read(long fromIndex, int bytesMax) throws IOException {
        return real.read(fromIndex, bytesMax);
    }

    @Override
    public boolean write(Persist group) throws IOException {
        return real.write(group);
    }

    @Override
    public boolean finish() throws IOException {
        return real.finish();
    }

    @Override
    public Synced sync() throws IOException {
        return real.sync();
    }

    @Override
    public @Nullable Runway runway() throws IOException {
        return real.runway();
    }

    @Override
    public void recordSynced() throws IOException {
        real.recordSynced();
    }

    @Override
    public Position compact(long through, long keepBytes) throws IOException {
        return real.compact(through, keepBytes);
    }

    @Override
    public void restart(Position base, Entry membership) throws IOException {
        real.restart(base, membership);
    }

    @Override
    public long compactableBytes() {
        return real.compactableBytes();
    }

    @Override
    public LogSpace prepare() throws IOException {
        return real.prepare();
    }

    @Override
    public void close() throws IOException {
        real.close();
    }
}
