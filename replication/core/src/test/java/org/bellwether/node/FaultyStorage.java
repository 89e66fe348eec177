package org.bellwether.node;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Restore;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.StorageFullException;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Tables with faults that a test switches on and off.
public final class FaultyStorage extends ForwardingStorage {
    /// Why commits are refused. As with RocksDB, the storage is congested only after it has refused one.
    public volatile CommitFault commitFault;
    /// Whether the disk does not answer, so that no key can be loaded.
    volatile boolean loadsHang;
    /// A key that is not in memory until [#finishLoads] is called; null for none.
    private volatile @Nullable Bytes evicted;
    private final Queue<Runnable> loads = new ConcurrentLinkedQueue<>();
    /// Thrown by every read; null for none.
    public volatile @Nullable StorageException readFailure;
    /// Runs before every read, on the reading thread.
    volatile Runnable beforeRead = () -> {
    };
    /// Whether restored tables cannot be read back.
    public volatile boolean corruptsRestores;
    public volatile boolean lacksRoom;
    volatile boolean needsDiskSpace;
    volatile boolean refusedCommit;
    /// Number of calls of [#isCongested] after which commits succeed again; 0 for never.
    public int checksUntilRecovery;

    public enum CommitFault {
        NONE, FULL, BEHIND
    }

    public FaultyStorage(Storage real, CommitFault commitFault) {
        super(real);
        this.commitFault = commitFault;
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        beforeRead.run();
        var failure = readFailure;
        if (failure != null) throw failure;
        return real.get(key);
    }

    void evict(Bytes key) {
        evicted = key;
    }

    /// Loads the evicted key, and answers the requests for it.
    void finishLoads() {
        evicted = null;
        for (var done = loads.poll(); done != null; done = loads.poll())
            done.run();
    }

    @Override
    public boolean isSlow() {
        return loadsHang || evicted != null;
    }

    @Override
    public boolean isInMemory(Bytes key) {
        var missing = evicted;
        return !loadsHang && (missing == null || !key.equals(missing));
    }

    @Override
    public void load(Supplier<List<Bytes>> keys, Runnable done) {
        var missing = evicted;
        if (missing != null && keys.get().contains(missing)) {
            loads.add(done);
        } else if (!loadsHang) {
            real.load(keys, done);
        }
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata metadata) {
        requireNoFault();
        real.commit(changes, metadata);
    }

    @Override
    public void replace(List<Change> changes, CommitMetadata metadata) {
        requireNoFault();
        real.replace(changes, metadata);
    }

    private void requireNoFault() {
        var now = commitFault;
        if (now == CommitFault.NONE) return;
        refusedCommit = true;
        var cause = new IllegalStateException("simulated");
        throw now == CommitFault.FULL
                ? new StorageFullException("no space left", cause)
                : new StorageBehindException("too many writes are pending", cause);
    }

    @Override
    public View view() {
        return new FaultyView(real.view());
    }

    private final class FaultyView implements View {
        private final View real;

        FaultyView(View real) {
            this.real = real;
        }

        @Override
        public CommitMetadata metadata() {
            return real.metadata();
        }

        @Override
        public @Nullable Bytes scan(Bytes from, Visitor visitor) {
            var failure = readFailure;
            if (failure != null) throw failure;
            return real.scan(from, visitor);
        }

        @Override
        public void scanBack(KeyRange range, Visitor visitor) {
            real.scanBack(range, visitor);
        }

        @Override
        public void close() {
            real.close();
        }
    }

    @Override
    public boolean isCongested() {
        if (refusedCommit && checksUntilRecovery > 0 && --checksUntilRecovery == 0)
            commitFault = CommitFault.NONE;
        return refusedCommit && commitFault != CommitFault.NONE || real.isCongested();
    }

    @Override
    public boolean isFull() {
        return refusedCommit && commitFault == CommitFault.FULL || real.isFull();
    }

    @Override
    public boolean needsDiskSpace() {
        return needsDiskSpace;
    }

    @Override
    public boolean hasRoom() {
        return !lacksRoom && real.hasRoom();
    }

    @Override
    public long flush(View now) {
        return real.flush(((FaultyView) now).real);
    }

    @Override
    public Restore restore() {
        var restore = real.restore();
        return corruptsRestores ? new CorruptRestore(restore) : restore;
    }

    private record CorruptRestore(Restore real) implements Restore {
        @Override
        public void put(Bytes key, Versioned value) {
            real.put(key, value);
        }

        @Override
        public void finish(CommitMetadata metadata, Bytes origin) {
            throw new CorruptStorageException("a checksum does not match");
        }

        @Override
        public void close() {
            real.close();
        }
    }
}
