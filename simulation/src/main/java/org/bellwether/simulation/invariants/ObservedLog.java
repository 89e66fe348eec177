package org.bellwether.simulation.invariants;

import java.io.IOException;
import java.util.List;
import org.bellwether.log.LogStore;
import org.bellwether.log.Recovered;
import org.bellwether.log.Runway;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Synced;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// The real log, which reports every change to the [Invariants].
public record ObservedLog(int node, LogStore log, Invariants invariants,
        World world) implements LogStore {
    @Override
    public Recovered open() throws IOException {
        var recovered = log.open();
        invariants.opened(node, recovered);
        return recovered;
    }

    @Override
    public List<Entry> read(long fromIndex, int bytesMax) throws IOException {
        world.counts().count(FaultCounts.Kind.FETCHES);
        return log.read(fromIndex, bytesMax);
    }

    @Override
    public boolean write(Persist group) throws IOException {
        invariants.writes(node, group);
        return counted(log.write(group));
    }

    @Override
    public boolean finish() throws IOException {
        return counted(log.finish());
    }

    private boolean counted(boolean finished) {
        if (!finished) world.counts().count(FaultCounts.Kind.WAITED_FOR_SPACE);
        return finished;
    }

    @Override
    public Synced sync() throws IOException {
        var synced = log.sync();
        invariants.synced(node);
        return synced;
    }

    @Override
    public @Nullable Runway runway() throws IOException {
        var runway = log.runway();
        return runway == null ? null : new ObservedRunway(node, runway, invariants, world);
    }

    @Override
    public void recordSynced() throws IOException {
        log.recordSynced();
    }

    @Override
    public Position compact(long through, long keepBytes) throws IOException {
        var base = log.compact(through, keepBytes);
        invariants.compacted(node, base);
        return base;
    }

    @Override
    public void restart(Position base, Entry membership) throws IOException {
        invariants.restarts(node, base);
        log.restart(base, membership);
        invariants.synced(node);
    }

    @Override
    public long compactableBytes() {
        return log.compactableBytes();
    }

    @Override
    public LogSpace prepare() throws IOException {
        return log.prepare();
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
