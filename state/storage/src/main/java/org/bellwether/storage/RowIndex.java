package org.bellwether.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.bellwether.api.Bytes;

/// A hash table from keys to places in [FlatRecords]. It stores no keys, because the records contain them. It
/// consists of one array of numbers, so a lookup causes two cache misses, one here and one in the records; a map of
/// objects causes about five.
///
/// A slot is 0 if it is free. Otherwise it contains the hash of the key and, in the lower half, the place of the row
/// and a mark. The hash has a random seed, so that clients cannot choose keys with the same hash.
///
/// A large table is split into parts. Each part grows by itself, because the event loop would wait for 100 ms while a
/// table with millions of keys grows as a whole.
public final class RowIndex {
    /// Upper bound for the memory per row, shortly before the table grows.
    public static final int ROW_BYTES = 24;

    private static final int SLOTS_MIN = 16;
    /// The only part is split when it is full at this size.
    private static final int SLOTS_MAX_IN_ONE = 1 << 14;
    private static final int PARTS = 64;
    /// The upper bits of a slot's number are the number of its part.
    private static final int PART_AT = 25;
    static final int WARMED_MAX = 64;
    private static final int LINE_BYTES = 64;
    private static final int WARM_BYTES = 4 * LINE_BYTES;
    private static final long MARK = 1L << 31;

    private final FlatRecords records;
    private final long seed = ThreadLocalRandom.current().nextLong();
    private long[][] parts = {new long[SLOTS_MIN]};
    /// Number of rows in each part.
    private int[] sizes = new int[1];
    private int size;
    private long slotCount = SLOTS_MIN;
    /// Slots of the keys in [#warm].
    private final long[] warming = new long[WARMED_MAX];
    private final int[] warmingHashes = new int[WARMED_MAX];
    /// Prevents the compiler from removing the reads in [#warm].
    @SuppressWarnings("UnusedVariable")
    private long warmed;
    /// Oldest first.
    private final List<FrozenIndex> frozen = new ArrayList<>(0);
    private long savedBytes;

    public RowIndex(FlatRecords records) {
        this.records = records;
    }

    public int size() {
        return size;
    }

    /// Returns the size of the slots, which stay when rows are removed.
    public long heapBytes() {
        return slotCount * Long.BYTES;
    }

    /// @return the slot of the row with this key; negative if there is none
    public int find(Bytes key) {
        int hash = hash(key);
        int part = part(hash);
        var slots = parts[part];
        for (int at = home(hash, slots.length);; at = after(at, slots.length)) {
            long known = slots[at];
            if (known == 0) return -1;
            if (hashOf(known) == hash && records.hasKey(placeOf(known), key))
                return part << PART_AT | at;
        }
    }

    /// Looks a key up in a frozen state of this index. On any thread.
    ///
    /// @param records frozen at the same moment
    /// @return the place of the row; negative if there is none
    int findPlace(Bytes key, FrozenIndex in, FlatRecords records) {
        int hash = hash(key);
        int part = part(hash, in.partCount());
        int count = in.slotCount(part);
        for (int at = home(hash, count);; at = after(at, count)) {
            long known = in.slot(part, at);
            if (known == 0) return -1;
            if (hashOf(known) == hash && records.hasKey(placeOf(known), key)) return placeOf(known);
        }
    }

    /// Returns the current state for [#findPlace]. It copies no slots.
    FrozenIndex freeze() {
        var now = new FrozenIndex(parts);
        frozen.add(now);
        return now;
    }

    /// Stops saving pages for a frozen state, and returns whether it was the last one.
    boolean release(FrozenIndex state) {
        frozen.remove(state);
        if (frozen.isEmpty()) savedBytes = 0;
        return frozen.isEmpty();
    }

    /// Returns an upper bound for the pages that only frozen states use.
    long frozenBytes() {
        return savedBytes;
    }

    /// All changes of the current arrays happen here.
    private void set(int part, int at, long row) {
        var slots = parts[part];
        if (!frozen.isEmpty()) savedBytes += FrozenIndex.savePage(frozen, slots, part, at);
        slots[at] = row;
    }

    private long row(int slot) {
        return parts[slot >>> PART_AT][indexOf(slot)];
    }

    public int place(int slot) {
        return placeOf(row(slot));
    }

    public boolean isMarked(int slot) {
        return (row(slot) & MARK) != 0;
    }

    public void mark(int slot) {
        set(slot >>> PART_AT, indexOf(slot), row(slot) | MARK);
    }

    /// Changes the place of a row, and removes its mark.
    public void move(int slot, int place) {
        set(slot >>> PART_AT, indexOf(slot), slotOf(hashOf(row(slot)), place));
    }

    /// Adds a key that is not in the table yet.
    public void add(Bytes key, int place) {
        int hash = hash(key);
        int part = part(hash);
        if (sizes[part] >= parts[part].length / 4 * 3) {
            if (parts.length == 1 && parts[0].length == SLOTS_MAX_IN_ONE)
                split();
            else
                grow(part);
        }
        put(slotOf(hash, place));
        size++;
    }

    private void put(long row) {
        int part = part(hashOf(row));
        set(part, freeSlot(row, parts[part]), row);
        sizes[part]++;
    }

    private static int freeSlot(long row, long[] slots) {
        int at = home(hashOf(row), slots.length);
        while (slots[at] != 0)
            at = after(at, slots.length);
        return at;
    }

    private void grow(int part) {
        var slots = new long[2 * parts[part].length];
        for (long row : parts[part])
            if (row != 0) slots[freeSlot(row, slots)] = row;
        parts[part] = slots;
        slotCount += slots.length / 2;
    }

    private void split() {
        var before = parts[0];
        parts = new long[PARTS][2 * before.length / PARTS];
        sizes = new int[PARTS];
        slotCount *= 2;
        for (long row : before)
            if (row != 0) put(row);
    }

    /// @return the slot of the row at this place; negative if there is none
    public int at(int place) {
        int hash = hash(records.bytes(place), records.keyAt(place), records.keyEnd(place));
        int part = part(hash);
        var slots = parts[part];
        for (int at = home(hash, slots.length); slots[at] != 0; at = after(at, slots.length))
            if (placeOf(slots[at]) == place) return part << PART_AT | at;
        return -1;
    }

    /// Moves later entries closer to their preferred slots, so that searches do not end too early.
    public void remove(int slot) {
        int part = slot >>> PART_AT;
        var slots = parts[part];
        int free = indexOf(slot);
        for (int next = after(free, slots.length); slots[next] != 0; next = after(next,
                slots.length)) {
            int home = home(hashOf(slots[next]), slots.length);
            if (distance(home, next, slots) < distance(free, next, slots)) continue;
            set(part, free, slots[next]);
            free = next;
        }
        set(part, free, 0);
        sizes[part]--;
        size--;
    }

    /// @param places must have one element per row
    public void copyTo(long[] places) {
        int count = 0;
        for (var slots : parts)
            for (long row : slots)
                if (row != 0) places[count++] = placeOf(row);
    }

    /// Loads the slots and rows of these keys into the processor's caches, so that the cache misses overlap instead
    /// of following one another.
    public void warm(List<Bytes> keys) {
        int count = Math.min(keys.size(), WARMED_MAX);
        for (int i = 0; i < count; i++)
            warmingHashes[i] = hash(keys.get(i));
        warmHashes(count);
    }

    /// Like [#warm], for a loop that calls this before each of the changes.
    public void warmAhead(List<RowStorage.Change> changes, int next) {
        int count = Math.min(changes.size() - next, WARMED_MAX);
        if (next % WARMED_MAX != 0 || count == 1) return;
        for (int i = 0; i < count; i++)
            warmingHashes[i] = hash(changes.get(next + i).key());
        warmHashes(count);
    }

    /// The shorter these loops are, the more of their reads the CPU has in flight.
    private void warmHashes(int count) {
        for (int i = 0; i < count; i++) {
            var slots = parts[part(warmingHashes[i])];
            warming[i] = slots[home(warmingHashes[i], slots.length)];
        }
        for (int i = 0; i < count; i++) {
            long row = warming[i] == 0 ? 0 : firstWith(warmingHashes[i]);
            if (row != 0) warmed += look(placeOf(row));
        }
    }

    /// Returns the contents of the first slot with this hash, or 0.
    private long firstWith(int hash) {
        var slots = parts[part(hash)];
        int at = home(hash, slots.length);
        while (slots[at] != 0 && hashOf(slots[at]) != hash)
            at = after(at, slots.length);
        return slots[at];
    }

    /// Reads one byte of each cache line that a row of usual length takes.
    private int look(int place) {
        var bytes = records.bytes(place);
        int at = records.at(place);
        int sum = 0;
        for (int i = at, last = Math.min(bytes.length, at + WARM_BYTES); i < last; i += LINE_BYTES)
            sum += bytes[i];
        return sum;
    }

    /// The upper bits of the hash determine the part, and the lower ones the slot there.
    private int part(int hash) {
        return part(hash, parts.length);
    }

    private static int part(int hash, int partCount) {
        return hash >>> PART_AT + 1 & partCount - 1;
    }

    private static int indexOf(int slot) {
        return slot & (1 << PART_AT) - 1;
    }

    private static int home(int hash, int slotCount) {
        return hash >>> 1 & slotCount - 1;
    }

    private static int after(int at, int slotCount) {
        return at + 1 & slotCount - 1;
    }

    private static int distance(int from, int to, long[] slots) {
        return to - from & slots.length - 1;
    }

    private static long slotOf(int hash, int place) {
        return (long) hash << Integer.SIZE | place;
    }

    private static int hashOf(long row) {
        return (int) (row >>> Integer.SIZE);
    }

    private static int placeOf(long row) {
        return (int) (row & MARK - 1);
    }

    private int hash(Bytes key) {
        return hash(key.array(), 0, key.length());
    }

    /// The lowest bit is always set, so that no entry is 0.
    private int hash(byte[] bytes, int from, int end) {
        return (int) (KeyHash.of(seed, bytes, from, end) >>> Integer.SIZE) | 1;
    }
}
