package org.bellwether.simulation.world;

import java.util.List;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Restore;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageBehindException;

/// Tables that are larger than memory, on a disk that is sometimes slow: a key may have to be
/// fetched first. They can also be congested for a while, and then refuse commits, or take long for
/// each commit.
public final class SlowStorage extends ForwardingStorage {
    private static final long FETCH_MAX = 30 * World.MILLI;
    private static final long COMMIT_MAX = 6 * World.MILLI;
    private static final int SLOW_PERCENT = 20;
    private static final int AT_HAND_PERCENT = 50;

    private final World world;
    private final Chance chance;
    private final SimulatedLoop loop;
    private long congestedUntil;
    private long congestedFrom;
    private long slowUntil;
    /// Congestion shows only after a refused commit.
    private boolean hasRefused;
    private boolean restoring;
    private boolean isCached;
    private Runnable onInstall = () -> {
    };

    public SlowStorage(Storage real, World world, Chance chance, SimulatedLoop loop) {
        super(real);
        this.world = world;
        this.chance = chance;
        this.loop = loop;
    }

    /// @param from the first entry that is refused
    public void congestUntil(long time, long from) {
        congestedUntil = time;
        congestedFrom = from;
        hasRefused = false;
    }

    /// Makes each commit take milliseconds of the loop's time.
    public void slowDownUntil(long time) {
        slowUntil = time;
    }

    public void cacheAllKeys() {
        isCached = true;
    }

    private void compute() {
        if (world.now() >= slowUntil) return;
        world.counts().count(FaultCounts.Kind.SLOW_COMMITS);
        loop.compute(chance.between(0, COMMIT_MAX));
    }

    /// Whether a snapshot is being received.
    public boolean isRestoring() {
        return restoring;
    }

    public void onInstall(Runnable listener) {
        onInstall = listener;
    }

    @Override
    public boolean isCongested() {
        return hasRefused && world.now() < congestedUntil || super.isCongested();
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata mark) {
        refuseIfCongested(mark);
        compute();
        super.commit(changes, mark);
    }

    @Override
    public void replace(List<Change> changes, CommitMetadata mark) {
        refuseIfCongested(mark);
        compute();
        super.replace(changes, mark);
    }

    private void refuseIfCongested(CommitMetadata mark) {
        if (world.now() >= congestedUntil || mark.appliedIndex() < congestedFrom) return;
        hasRefused = true;
        world.counts().count(FaultCounts.Kind.CONGESTED_COMMITS);
        throw new StorageBehindException("simulated: too many writes are pending",
                new IllegalStateException("congested"));
    }

    @Override
    public Restore restore() {
        restoring = true;
        return super.restore();
    }

    @Override
    public void install(Restore restore) {
        restoring = false;
        congestedUntil = 0; // it was the old tables that were congested
        super.install(restore);
        onInstall.run();
    }

    @Override
    public boolean isSlow() {
        return !isCached && chance.percent(SLOW_PERCENT);
    }

    @Override
    public boolean isInMemory(Bytes key) {
        return isCached || chance.percent(AT_HAND_PERCENT);
    }

    @Override
    public void load(Supplier<List<Bytes>> keys, Runnable done) {
        world.counts().count(FaultCounts.Kind.READ_AHEAD, keys.get().size());
        world.after(chance.between(0, FETCH_MAX), () -> {
            if (!loop.isDead()) done.run();
        });
    }
}
