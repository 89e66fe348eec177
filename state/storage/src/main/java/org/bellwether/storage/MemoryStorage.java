package org.bellwether.storage;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.disk.Disk;
import org.bellwether.memory.MemoryAccount;
import org.bellwether.memory.MemoryUse;
import org.jspecify.annotations.Nullable;

/// Tables in memory: the fastest storage, limited by the heap. With a disk, every flush saves all rows for the next
/// start. Without a disk, the tables are rebuilt from the log.
public final class MemoryStorage implements Storage {
    /// Estimated heap per expiry time, in addition to its row.
    private static final long EXPIRY_BYTES = 200;
    /// Writes are refused when only this fraction of the capacity for rows is left; the next two constants say when
    /// the storage is congested and when commits fail.
    private static final int PLACES_FOR_WRITES = 16;
    private static final int PLACES_UNTIL_CONGESTED = 32;
    private static final int PLACES_FOR_COMMITS = 64;
    private static final int ROWS_PER_CHECK = 1024;

    private final @Nullable TableFile file;
    private final HeapShare share;
    private final int chunksMax;
    private final SyncedLog log = new SyncedLog();
    private final @Nullable TableCorruption corruptionAtStart;
    private MemoryRows rows;
    private Expiries expiries = new Expiries();
    private @Nullable LargeCommit settling;
    private final List<MemoryView> views = new ArrayList<>();
    private CommitMetadata metadata = CommitMetadata.NONE;
    private Bytes origin = Bytes.EMPTY;
    private volatile long durable;
    private volatile boolean isPlaceholder;
    /// Replaced tables that open views still use.
    private final List<Replaced> replaced = new ArrayList<>();
    /// Read by the thread that restores.
    private volatile long heldBytes;
    /// Written by the thread that restores.
    private volatile long restoredBytes;
    /// Whether the last commit was refused for lack of memory.
    private boolean hasRefused;

    private record Replaced(List<MemoryView> views, long bytes) {}

    /// Creates tables that are not saved.
    public MemoryStorage() {
        this(null, HeapShare.UNLIMITED, MemoryRecords.CHUNKS_MAX);
    }

    /// @param chunksMax limit for chunks of 16 KiB, which hold keys and short values
    MemoryStorage(@Nullable Disk disk, HeapShare share, int chunksMax) {
        this(disk, share, chunksMax, null);
    }

    private MemoryStorage(@Nullable Disk disk, HeapShare share, int chunksMax,
            @Nullable TableCorruption corruption) {
        this.corruptionAtStart = corruption;
        this.file = disk == null ? null : new TableFile(disk);
        this.share = share;
        this.chunksMax = chunksMax;
        this.rows = new MemoryRows(chunksMax);
        this.isPlaceholder = corruption != null;
        if (file != null) file.measure();
        if (file != null && corruption == null) load(file);
    }

    /// Loads the saved tables. This reads all rows and blocks.
    ///
    /// @throws StorageException if the saved tables are corrupt or cannot be read
    public MemoryStorage(Disk disk) {
        this(disk, HeapShare.UNLIMITED, MemoryRecords.CHUNKS_MAX);
    }

    /// Loads the saved tables, which are the only ones in this process.
    ///
    /// @param heapBytes size of the heap. If the tables take half of it, there is no more [room][#hasRoom]
    /// @throws StorageException if the saved tables are corrupt, cannot be read or do not fit into the heap
    public MemoryStorage(Disk disk, long heapBytes) {
        this(disk, HeapShare.of(heapBytes), MemoryRecords.CHUNKS_MAX);
    }

    /// Creates a [placeholder][#corruptionAtStart] for saved tables that cannot be used.
    ///
    /// @param heapBytes size of the heap
    public static MemoryStorage placeholder(Disk disk, long heapBytes, TableCorruption corruption) {
        return new MemoryStorage(disk, HeapShare.of(heapBytes), MemoryRecords.CHUNKS_MAX,
                corruption);
    }

    @Override
    public @Nullable TableCorruption corruptionAtStart() {
        return corruptionAtStart;
    }

    @Override
    public List<CorruptFile> verifyFiles(Runnable pause) {
        if (file == null || durable == 0 || file.findCorruption(pause) == null) return List.of();
        var reason = file.findCorruption(pause);
        return reason == null
                ? List.of()
                : List.of(new CorruptFile("file " + TableFile.NAME + ": " + reason, true));
    }

    private void load(TableFile from) {
        int[] count = {0};
        var saved = from.read((key, value) -> {
            if (isCheckDue(++count[0], value.value().length()))
                share.requireFits(bytes());
            expiries.update(key, null, value);
            return rows.put(key, value);
        });
        if (saved == null) return;
        metadata = saved.metadata();
        origin = saved.origin();
        durable = metadata.appliedIndex();
        heldBytes = bytesHeld();
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        return settling != null && settling.rows.containsKey(key)
                ? settling.rows.get(key)
                : rows.get(key);
    }

    @Override
    public void prefetch(List<Bytes> keys) {
        rows.warm(keys);
    }

    @Override
    public List<Bytes> expiredKeys(long deadline, int keysMax) {
        return settling == null
                ? expiries.through(deadline, keysMax)
                : expiries.through(deadline, keysMax, settling);
    }

    @Override
    public List<Change> prepare(List<Change> changes) {
        return new LargeCommit(changes);
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata next) {
        requireForward(next);
        forgetClosedViews();
        while (isSettling())
            settle();
        requireRoom(changes, next);
        if (changes instanceof LargeCommit large) {
            settling = large;
        } else {
            write(changes);
        }
        metadata = next;
        heldBytes = bytesHeld();
    }

    private void write(List<Change> changes) {
        for (var change : changes) {
            expiries.update(change.key(), change.before(), change.value());
            if (change.value() == null) {
                rows.remove(change.key());
            } else {
                rows.put(change.key(), change.value());
            }
        }
    }

    @Override
    public boolean isSettling() {
        return settling != null;
    }

    @Override
    public void settle() {
        var commit = settling;
        if (commit == null) return;
        var next = commit.take(RowIndex.WARMED_MAX);
        // The rows have left the CPU's caches since they were read.
        rows.warm(next.stream().map(Change::key).toList());
        write(next);
        if (commit.isComplete()) settling = null;
        heldBytes = bytesHeld();
    }

    private void requireRoom(List<Change> changes, CommitMetadata next) {
        boolean isTight = heldBytes + restoredBytes >= share.commitBytes()
                || rows.isFullBut(PLACES_FOR_COMMITS);
        hasRefused = isTight && needsMemory(changes);
        if (!hasRefused) return;
        var refusal = "cannot commit entry " + next.appliedIndex() + ": not enough memory";
        throw isFull() ? new StorageFullException(refusal) : new StorageBehindException(refusal);
    }

    /// Removing elements of a collection also writes rows, in the place of larger ones. A view keeps those.
    private boolean needsMemory(List<Change> changes) {
        boolean freesOldRows = views.isEmpty() && !rows.isFullBut(PLACES_FOR_COMMITS);
        long added = 0;
        for (var change : changes)
            added += freesOldRows
                    ? MemoryRows.growth(change)
                    : MemoryRows.rowBytes(change.key(), change.value());
        return added > 0;
    }

    /// Estimates the heap that the tables take.
    private long bytes() {
        return bytes(rows, expiries) + (settling == null ? 0 : settling.growthLeft());
    }

    /// The same with everything that only views refer to.
    private long bytesHeld() {
        long bytes = bytes() + rows.frozenBytes();
        for (var each : replaced)
            bytes += each.bytes();
        return bytes;
    }

    private void requireForward(CommitMetadata next) {
        if (next.appliedIndex() <= metadata.appliedIndex()) {
            throw new IllegalArgumentException("applied index " + next.appliedIndex()
                    + " does not follow " + metadata.appliedIndex());
        }
    }

    @Override
    public void replace(List<Change> changes, CommitMetadata next) {
        requireForward(next);
        retireRows();
        rows = new MemoryRows(chunksMax);
        expiries = new Expiries();
        commit(changes, next);
    }

    /// Forgets closed views. Until then, rows that they contain are copied before a change.
    private void forgetClosedViews() {
        for (int i = views.size() - 1; i >= 0; i--)
            if (views.get(i).isReleased()) views.remove(i).release.run();
        replaced.removeIf(each -> each.views().stream().allMatch(MemoryView::isReleased));
    }

    /// Prepares for new tables: open views keep the old ones.
    private void retireRows() {
        if (!views.isEmpty()) replaced.add(new Replaced(List.copyOf(views), bytes()));
        views.clear();
        settling = null;
    }

    int viewsKept() {
        return views.size();
    }

    @Override
    public CommitMetadata metadata() {
        return metadata;
    }

    @Override
    public Bytes origin() {
        return origin;
    }

    @Override
    public View view() {
        forgetClosedViews();
        var view = new MemoryView(rows.freeze(), metadata, origin);
        views.add(view);
        return settling == null ? view : new OverlayView(view, settling.rows, metadata);
    }

    @Override
    public boolean hasRoom() {
        return bytes() < share.writeBytes() && !rows.isFullBut(PLACES_FOR_WRITES);
    }

    @Override
    public long roomBytes() {
        return share.congestedBytes() - bytes();
    }

    @Override
    public void drawOn(MemoryAccount account) {
        account.count(MemoryUse.DATA, this::bytes);
        account.count(MemoryUse.STORAGE, () -> transientBytes() + rows.spareIndexBytes());
    }

    /// Returns the heap that views, a restore and a large commit take beside the tables.
    long transientBytes() {
        forgetClosedViews();
        return bytesHeld() - bytes() + restoredBytes
                + (settling == null ? 0 : settling.heapBytes());
    }

    /// Waiting helps only against the memory of views and restores. Tables that are too large by themselves need deletes,
    /// so they are congested only while they refuse a commit.
    @Override
    public boolean isCongested() {
        if (rows.isFullBut(PLACES_UNTIL_CONGESTED)) return true;
        if (heldBytes + restoredBytes < share.congestedBytes()) return false;
        forgetClosedViews();
        heldBytes = bytesHeld();
        long all = heldBytes + restoredBytes;
        boolean isHeldUp = all - bytes() >= share.commitBytes() - share.congestedBytes();
        return isHeldUp && all >= share.congestedBytes()
                || hasRefused && all >= share.commitBytes();
    }

    @Override
    public void requireEnoughMemory() {
        if (hasRefused && bytes() >= share.commitBytes()) throw HeapShare.tooSmallFor(bytes());
    }

    @Override
    public boolean isFull() {
        return bytes() >= share.congestedBytes() || rows.isFullBut(PLACES_UNTIL_CONGESTED);
    }

    @Override
    public long durableIndex() {
        return durable;
    }

    @Override
    public void logSynced(long index) {
        log.syncedThrough(index);
    }

    @Override
    public boolean canFlush(View view) {
        return file == null || log.allowsFlush(view);
    }

    @Override
    public long flush(View now) {
        if (file == null || isPlaceholder && now.appliedIndex() == 0) return 0;
        var own = now instanceof OverlayView overlay ? overlay.below() : now;
        if (!(own instanceof MemoryView view)) {
            throw new IllegalStateException("this view belongs to another storage");
        }
        if (!canFlush(now)) throw SyncedLog.refusal(now);
        file.write(now, view.origin());
        durable = view.appliedIndex();
        return durable;
    }

    @Override
    public Restore restore() {
        return new MemoryRestore(this);
    }

    @Override
    public TableSpace space() {
        return file == null
                ? new TableSpace(bytes(), 0, Long.MAX_VALUE)
                : new TableSpace(bytes(), file.bytes(), file.freeBytes());
    }

    @Override
    public Restore placeholder() {
        var empty = restore();
        empty.finish(CommitMetadata.NONE, Bytes.EMPTY);
        return empty;
    }

    @Override
    public boolean deleteFiles() {
        if (!isPlaceholder) throw new IllegalStateException("this is no placeholder");
        durable = 0;
        if (file != null) file.delete();
        return true;
    }

    /// Called regularly by a restore.
    ///
    /// @param bytes memory that the restore uses; 0 after its end
    /// @throws StorageFullException if there is no memory for more rows
    void setRestoredBytes(long bytes) {
        restoredBytes = bytes;
        if (bytes > 0 && heldBytes + bytes >= share.commitBytes()) {
            throw new StorageFullException(
                    "not enough memory for a new copy of the data in addition to the current "
                            + (heldBytes >> 20) + " MB");
        }
    }

    MemoryRows newRows() {
        return new MemoryRows(chunksMax);
    }

    static long bytes(MemoryRows rows, Expiries expiries) {
        return rows.heapBytes() + EXPIRY_BYTES * expiries.size();
    }

    static boolean isCheckDue(int rows, int bytes) {
        return rows % ROWS_PER_CHECK == 0 || bytes > ROWS_PER_CHECK;
    }

    @Override
    public void install(Restore restore) {
        if (!(restore instanceof MemoryRestore restored)) {
            throw new IllegalStateException("this restore belongs to another storage");
        }
        retireRows();
        rows = restored.take(this);
        expiries = restored.expiries();
        metadata = restored.metadata();
        origin = restored.origin();
        isPlaceholder = metadata.appliedIndex() == 0;
        log.installed(metadata);
        durable = Math.min(durable, metadata.appliedIndex());
        heldBytes = bytesHeld();
    }

    @Override
    public void rebase(CommitMetadata next, Bytes from) {
        metadata = next;
        origin = from;
    }

    @Override
    public void close() {}
}
