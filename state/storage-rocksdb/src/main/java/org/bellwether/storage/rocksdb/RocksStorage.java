package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.memory.MemoryAccount;
import org.bellwether.memory.MemoryUse;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptFile;
import org.bellwether.storage.Restore;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.StorageFullException;
import org.bellwether.storage.SyncedLog;
import org.bellwether.storage.TableCorruption;
import org.bellwether.storage.TableSpace;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;

/// Tables on disk. They may be larger than memory, and are available at once after a restart.
///
/// RocksDB's write-ahead log is off, because the node's log serves this purpose. Commits are collected in a
/// [Backlog]. A background thread passes them to RocksDB, one [CommitBuffer] at a time. RocksDB keeps them in memory
/// first, and later writes them to files in order. A crash loses the commits that were only in memory. Every batch
/// contains the applied index, so the recovered state is always consistent and its index is known.
/// RocksDB writes files at any time, so it gets a buffer only when the [SyncedLog] covers it.
///
/// Details that the contract leaves open:
/// * Rows that are read or written often are kept in caches of the event loop, which also know most absent keys.
/// * A [#get] of a row that is in no cache reads a file on the event loop. Usually the page cache has it, and this
///   takes microseconds. After slow reads, [#isSlow] returns true for a while, and [#isInMemory] tells which rows are
///   in memory.
/// * A commit is refused with a [StorageCongestedException] if the node has continued for a long time although the
///   storage was [#isCongested].
/// * A full disk may first be noticed by RocksDB's background threads. The storage then [has no room][#hasRoom] until
///   there is space again, which RocksDB checks every few seconds, or after a used-up quota [DatabaseReplacement]. The
///   next call reports any other error of these threads, at the latest [#isCongested] or [#flush].
/// * [#close] waits for a file that is being read or written, and for a buffer that is being passed to RocksDB.
public final class RocksStorage implements Storage {
    /// The filter of [AbsentKeys] needs at most this fraction of the memory that rows get.
    private static final int FILTER_SHARE = 16;

    private final TablesDirectory directory;
    private final RocksConfig config;
    private final Tuning tuning;
    private final SlowDiskDetector slowDiskDetector;
    private final SyncedLog log = new SyncedLog();
    private final Readers readers = new Readers();
    private final BacklogThread drain = new BacklogThread();
    private final DatabaseReplacement replacement;
    private final RowCache rows;
    private final SequentialReads sequential;
    private final AbsentKeys absent;
    /// Held by every user of files in the directory.
    final References references;
    private final Queue<Database> retired = new ConcurrentLinkedQueue<>();
    /// Only used by the thread that flushes.
    private final List<Database> closing = new ArrayList<>();
    private final @Nullable TableCorruption corruptionAtStart;
    /// The states beside a placeholder. Only used by the thread that flushes.
    private final List<Long> corruptStates = new ArrayList<>();
    private volatile long corruptBytes;
    /// Whether the current state has one. Only a state that is created anew does not inherit it.
    private volatile boolean hasBadBlock;
    /// The state that must never become the current one; 0 if there is none.
    private volatile long placeholderNumber;
    private volatile Database database;
    private volatile long durable;
    private volatile boolean closed;
    private boolean isImporting;

    /// Opens the tables in a directory, which is created if necessary. This reads and deletes files and may block.
    ///
    /// @throws StorageException if the tables are in use, corrupt or of an unknown format version, or if RocksDB
    ///                          cannot be loaded; then nothing stays open
    public static RocksStorage open(Path directory, RocksConfig config) {
        return open(new TablesDirectory(directory), config, null);
    }

    /// Opens the tables of a node, after [StoredState#read].
    ///
    /// @param corruption that was confirmed, or null. Unless it allows serving, the result is a
    ///               [placeholder][#corruptionAtStart]
    public static RocksStorage open(Path directory, RocksConfig config,
            @Nullable TableCorruption corruption) {
        if (corruption != null && !corruption.allowsServing())
            return open(TablesDirectory.corrupt(directory), config, corruption);
        var storage = open(new TablesDirectory(directory), config, corruption);
        try {
            if (corruption == null) CorruptionNote.delete(storage.currentState());
            return storage;
        } catch (StorageException refused) {
            storage.close();
            throw refused;
        }
    }

    private static RocksStorage open(TablesDirectory tables, RocksConfig config,
            @Nullable TableCorruption corruption) {
        try {
            NativeLibrary.load(tables.path());
            return new RocksStorage(tables, config, new Tuning(config), corruption);
        } catch (StorageException refused) {
            tables.close();
            throw refused;
        }
    }

    private RocksStorage(TablesDirectory directory, RocksConfig config, Tuning tuning,
            @Nullable TableCorruption corruption) {
        this.corruptionAtStart = corruption;
        this.hasBadBlock = corruption != null && corruption.allowsServing();
        this.directory = directory;
        this.config = config;
        this.tuning = tuning;
        this.slowDiskDetector = new SlowDiskDetector(config.slowReadThreshold());
        this.absent = new AbsentKeys(config.rowBytes() / FILTER_SHARE);
        this.rows = new RowCache(config.rowBytes());
        this.sequential = new SequentialReads(rows, readers);
        this.replacement = new DatabaseReplacement(this, drain);
        this.references = new References(() -> {
            tuning.close();
            directory.close();
        });
        Database opened = null;
        try {
            if (corruption == null || corruption.allowsServing()) {
                directory.removeLeftovers();
            } else {
                corruptStates.addAll(directory.removeUnfinished());
                corruptBytes = corruptStates.stream().mapToLong(directory::bytesOf).sum();
                placeholderNumber = withReserve(directory::createUnfinished);
            }
            opened = withReserve(this::openActive);
            this.database = opened;
            directory.reserve();
        } catch (StorageException refused) {
            if (opened != null) opened.references.release();
            tuning.close();
            throw refused;
        }
        this.durable = database.writtenMetadata().appliedIndex();
        if (database.metadata().equals(CommitMetadata.NONE)) onTablesEmptied();
    }

    /// Gives the reserved space to a step that fails without it.
    private <T> T withReserve(Supplier<T> step) {
        try {
            return step.get();
        } catch (StorageFullException full) {
            if (!directory.releaseReserve()) throw full;
            return step.get();
        }
    }

    private Database openActive() {
        if (placeholderNumber != 0) return open(placeholderNumber, true);
        long active = directory.active();
        return active == 0 ? open(directory.nextNumber(), true) : open(active, false);
    }

    /// @param fresh whether to create the database; otherwise it must exist
    Database open(long number, boolean fresh) {
        references.acquire("the storage");
        try {
            return new Database(
                    new Database.Place(number, directory.state(number), fresh,
                            hasBadBlock && !fresh),
                    config, tuning.options(), drain, slowDiskDetector, log, references::release);
        } catch (StorageException failed) {
            references.release();
            throw failed;
        }
    }

    /// Returns new options for a database of this storage; the caller closes them.
    Options options() {
        return tuning.options();
    }

    Database database() {
        return database;
    }

    TablesDirectory directory() {
        return directory;
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        requireOpen();
        database.requireWorking();
        var found = rows.get(key);
        if (found != null || isKnownToBeAbsent(key)) return found;
        found = findInSequence(key);
        return found != null ? found : readAndCache(key);
    }

    /// For a key that the cache lacks. Returns null unless its row was loaded ahead.
    private @Nullable Versioned findInSequence(Bytes key) {
        return sequential.onMiss(key, database) ? rows.get(key) : null;
    }

    /// For a key that the cache lacks.
    private boolean isKnownToBeAbsent(Bytes key) {
        return rows.isComplete() || absent.isAbsent(key);
    }

    private @Nullable Versioned readAndCache(Bytes key) {
        var buffer = database.findBuffer(key);
        var found = buffer == null ? database.read(key) : buffer.get(key);
        if (found != null) {
            rows.put(key, found);
        } else {
            absent.remember(key);
            if (buffer == null) absent.missed(database);
        }
        return found;
    }

    @Override
    public void prefetch(List<Bytes> keys) {
        rows.warm(keys);
    }

    @Override
    public void drawOn(MemoryAccount account) {
        account.count(MemoryUse.STORAGE, () -> database.backlogBytes() + sequential.heapBytes());
        account.count(MemoryUse.INDEXES, absent::heapBytes);
        account.count(MemoryUse.CACHE, rows::bytes);
        account.onUpdate(() -> rows.limitTo(account.freeBytes()));
    }

    @Override
    public boolean isSlow() {
        return slowDiskDetector.mayBeSlow() && slowDiskDetector.isSlow(System.nanoTime());
    }

    @Override
    public boolean isInMemory(Bytes key) {
        requireOpen();
        return rows.get(key) != null || isKnownToBeAbsent(key) || findInSequence(key) != null
                || database.hasInMemory(key);
    }

    @Override
    public void load(Supplier<List<Bytes>> keys, Runnable done) {
        requireOpen();
        var from = database;
        boolean begun = readers.run(() -> {
            from.references.acquire("the state");
            try {
                for (var key : keys.get())
                    from.load(key);
            } finally {
                from.references.release();
            }
        }, done);
        if (!begun) done.run();
    }

    @Override
    public List<Bytes> expiredKeys(long deadline, int keysMax) {
        requireOpen();
        return database.expiredKeys(deadline, keysMax);
    }

    @Override
    public List<Change> prepare(List<Change> changes) {
        return new Backlog.Buffered(changes);
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata metadata) {
        write(changes, metadata, false);
    }

    @Override
    public void replace(List<Change> changes, CommitMetadata metadata) {
        write(changes, metadata, true);
    }

    private void write(List<Change> changes, CommitMetadata metadata, boolean replaces) {
        requireOpen();
        long before = database.metadata().appliedIndex();
        if (metadata.appliedIndex() <= before) {
            throw new IllegalArgumentException(
                    "applied index " + metadata.appliedIndex() + " does not follow " + before);
        }
        database.commit(changes, metadata, replaces);
        if (replaces) onTablesEmptied();
        rows.changed(changes, !isImporting);
        absent.committed(changes, isImporting);
    }

    private void onTablesEmptied() {
        rows.onTablesEmptied();
        absent.onTablesEmptied();
    }

    @Override
    public void setImporting(boolean importing) {
        isImporting = importing;
    }

    @Override
    public CommitMetadata metadata() {
        return database.metadata();
    }

    @Override
    public Bytes origin() {
        return database.origin();
    }

    @Override
    public @Nullable TableCorruption corruptionAtStart() {
        return corruptionAtStart;
    }

    @Override
    public boolean hasCorruptionPassed() {
        var file = corruptionAtStart == null
                ? null
                : RocksFailures.unreadFileIn(corruptionAtStart.reason());
        if (file == null) return false;
        try (var in = Files.newInputStream(file)) {
            in.transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (IOException stillFailing) {
            return false;
        }
    }

    @Override
    public void avoidBadBlocks() {
        hasBadBlock = true;
        database.stopMerges();
    }

    @Override
    public void noteCorruption(TableCorruption corruption) {
        CorruptionNote.write(currentState(), corruption);
    }

    @Override
    public List<CorruptFile> verifyFiles(Runnable pause) {
        var verified = database;
        verified.references.acquire("the storage");
        try {
            return new FileVerifier(directory, verified, config, pause).run();
        } finally {
            verified.references.release();
        }
    }

    private Path currentState() {
        return directory.state(database.number());
    }

    @Override
    public View view() {
        requireOpen();
        return new RocksView(database);
    }

    @Override
    public boolean isCongested() {
        requireOpen();
        if (database.isClosedForWrites()) replaceDatabase();
        return database.isCongested();
    }

    private void replaceDatabase() {
        var next = replacement.poll(database);
        if (next == null) return;
        next.continueFor(database);
        if (database.number() == placeholderNumber) placeholderNumber = next.number();
        replaceBy(next);
    }

    private void replaceBy(Database next) {
        database.reclaimer.cancel();
        database.retire();
        retired.add(database);
        database = next;
        sequential.forget();
    }

    @Override
    public boolean isFull() {
        return database.isFull();
    }

    /// On a full disk, deletes are still accepted until the memory for commits is used up.
    @Override
    public boolean hasRoom() {
        // Only this call checks whether the disk is still full.
        if (!database.hasRoom()) {
            var _ = isCongested();
        }
        return database.hasRoom();
    }

    @Override
    public void reclaimSpace() {
        requireOpen();
        if (!database.merges())
            database.reclaimer.cancel();
        else if (!database.isClosedForWrites()) database.reclaimer.poll(System.nanoTime());
    }

    @Override
    public boolean needsDiskSpace() {
        return database.isShortOfSpace();
    }

    @Override
    public boolean isDiskFull() {
        return !hasRoom();
    }

    @Override
    public TableSpace space() {
        requireOpen();
        long fileBytes = database.fileBytes();
        return new TableSpace(fileBytes + database.unflushedBytes(), fileBytes + corruptBytes,
                directory.path().toFile().getUsableSpace());
    }

    @Override
    public Restore placeholder() {
        try {
            return withReserve(() -> newRestore().asPlaceholder());
        } catch (StorageFullException full) {
            directory.reserve();
            throw full;
        }
    }

    @Override
    public boolean deleteFiles() {
        requireOpen();
        if (database.number() != placeholderNumber)
            throw new IllegalStateException("this is no placeholder");
        durable = 0;
        directory.deactivate();
        removeReplaced();
        directory.markDropped();
        return closing.isEmpty();
    }

    /// Returns what RocksDB reports about itself, or null if the storage is closed. It can be called on any thread, and may
    /// wait for RocksDB.
    @Nullable
    public RocksStatistics statistics() {
        var asked = database;
        try {
            asked.references.acquire("the state");
        } catch (IllegalStateException closedMeanwhile) {
            return null;
        }
        try {
            return asked.statistics();
        } finally {
            asked.references.release();
        }
    }

    @Override
    public long durableIndex() {
        return durable;
    }

    @Override
    public void logSynced(long index) {
        log.syncedThrough(index);
        database.logSynced();
    }

    @Override
    public boolean canFlush(View view) {
        return log.allowsFlush(view);
    }

    @Override
    public long flush(View now) {
        requireOpen();
        boolean isComplete = canFlush(now);
        var flushed = database;
        if (flushed.number() == placeholderNumber) return 0;
        flushed.references.acquire("the storage");
        try {
            flushed.drain();
            long applied = flushed.writtenMetadata().appliedIndex();
            boolean activate = directory.active() != flushed.number();
            if (activate || durable != applied) flushed.flush();
            if (activate || directory.isActiveCorrupt()) directory.activate(flushed.number());
            durable = applied;
            directory.reserve();
        } finally {
            flushed.references.release();
        }
        removeReplaced();
        if (!isComplete) throw SyncedLog.refusal(now);
        return durable;
    }

    @Override
    public boolean flushesOnlyChanges() {
        return true;
    }

    /// Deletes replaced states, as soon as another one is active and their last view is closed.
    private void removeReplaced() {
        while (!corruptStates.isEmpty())
            directory.remove(corruptStates.removeLast());
        corruptBytes = 0;
        for (var replaced = retired.peek(); replaced != null
                && replaced.number() != directory.active(); replaced = retired.peek()) {
            if (!retired.remove(replaced)) return; // closed in the meantime
            closing.add(replaced);
            replaced.references.release();
        }
        closing.removeIf(replaced -> {
            boolean gone = replaced.references.areReleased();
            if (gone) directory.remove(replaced.number());
            return gone;
        });
    }

    @Override
    public Restore restore() {
        return newRestore();
    }

    private RocksRestore newRestore() {
        requireOpen();
        references.acquire("the storage");
        long number = directory.nextNumber();
        return new RocksRestore(this, number, directory.state(number), tuning.options());
    }

    @Override
    public void install(Restore restore) {
        requireOpen();
        if (!(restore instanceof RocksRestore restored)) {
            throw new IllegalStateException("this restore belongs to another storage");
        }
        var installed = restored.take(this);
        if (restored.isPlaceholder()) placeholderNumber = installed.number();
        hasBadBlock = false;
        replaceBy(installed);
        log.installed(installed.metadata());
        durable = Math.min(durable, installed.writtenMetadata().appliedIndex());
        rows.clear();
        absent.forget();
    }

    @Override
    public void rebase(CommitMetadata metadata, Bytes origin) {
        requireOpen();
        durable = 0;
        database.rebase(metadata, origin);
    }

    @Override
    public void close() {
        if (closed) return;
        closed = true;
        readers.close();
        absent.close();
        drain.close();
        database.reclaimer.close();
        replacement.close();
        database.references.release();
        for (var replaced = retired.poll(); replaced != null; replaced = retired.poll())
            replaced.references.release();
        references.release();
    }

    private void requireOpen() {
        if (closed) throw new IllegalStateException("the storage is closed");
    }
}
