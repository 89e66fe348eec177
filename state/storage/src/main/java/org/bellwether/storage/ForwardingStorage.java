package org.bellwether.storage;

import java.util.List;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.memory.MemoryAccount;
import org.jspecify.annotations.Nullable;

/// Forwards all calls to another storage. Subclasses observe them or inject faults, in tests and
/// in `build/simulate`, which is why it is shipped.
public class ForwardingStorage implements Storage {
    protected final Storage real;

    protected ForwardingStorage(Storage real) {
        this.real = real;
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        return real.get(key);
    }

    @Override
    public boolean isSlow() {
        return real.isSlow();
    }

    @Override
    public boolean isInMemory(Bytes key) {
        return real.isInMemory(key);
    }

    @Override
    public void load(Supplier<List<Bytes>> keys, Runnable done) {
        real.load(keys, done);
    }

    @Override
    public void setImporting(boolean isImporting) {
        real.setImporting(isImporting);
    }

    @Override
    public void prefetch(List<Bytes> keys) {
        real.prefetch(keys);
    }

    @Override
    public List<Bytes> expiredKeys(long deadline, int keysMax) {
        return real.expiredKeys(deadline, keysMax);
    }

    @Override
    public List<Change> prepare(List<Change> changes) {
        return real.prepare(changes);
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata metadata) {
        real.commit(changes, metadata);
    }

    @Override
    public void replace(List<Change> changes, CommitMetadata metadata) {
        real.replace(changes, metadata);
    }

    @Override
    public CommitMetadata metadata() {
        return real.metadata();
    }

    @Override
    public Bytes origin() {
        return real.origin();
    }

    @Override
    public View view() {
        return real.view();
    }

    @Override
    public boolean isCongested() {
        return real.isCongested();
    }

    @Override
    public boolean isFull() {
        return real.isFull();
    }

    @Override
    public boolean hasRoom() {
        return real.hasRoom();
    }

    @Override
    public long roomBytes() {
        return real.roomBytes();
    }

    @Override
    public void drawOn(MemoryAccount account) {
        real.drawOn(account);
    }

    @Override
    public boolean isSettling() {
        return real.isSettling();
    }

    @Override
    public void settle() {
        real.settle();
    }

    @Override
    public void requireEnoughMemory() {
        real.requireEnoughMemory();
    }

    @Override
    public long durableIndex() {
        return real.durableIndex();
    }

    @Override
    public void logSynced(long index) {
        real.logSynced(index);
    }

    @Override
    public boolean canFlush(View view) {
        return real.canFlush(view);
    }

    @Override
    public long flush(View now) {
        return real.flush(now);
    }

    @Override
    public boolean flushesOnlyChanges() {
        return real.flushesOnlyChanges();
    }

    @Override
    public void reclaimSpace() {
        real.reclaimSpace();
    }

    @Override
    public boolean needsDiskSpace() {
        return real.needsDiskSpace();
    }

    @Override
    public Restore restore() {
        return real.restore();
    }

    @Override
    public void install(Restore restore) {
        real.install(restore);
    }

    @Override
    public void rebase(CommitMetadata metadata, Bytes origin) {
        real.rebase(metadata, origin);
    }

    @Override
    public void close() {
        real.close();
    }

    @Override
    public @Nullable TableCorruption corruptionAtStart() {
        return real.corruptionAtStart();
    }

    @Override
    public void avoidBadBlocks() {
        real.avoidBadBlocks();
    }

    @Override
    public void noteCorruption(TableCorruption corruption) {
        real.noteCorruption(corruption);
    }

    @Override
    public boolean isDiskFull() {
        return real.isDiskFull();
    }

    @Override
    public TableSpace space() {
        return real.space();
    }

    @Override
    public Restore placeholder() {
        return real.placeholder();
    }

    @Override
    public boolean deleteFiles() {
        return real.deleteFiles();
    }

    @Override
    public List<CorruptFile> verifyFiles(Runnable pause) {
        return real.verifyFiles(pause);
    }

    @Override
    public boolean hasCorruptionPassed() {
        return real.hasCorruptionPassed();
    }
}
