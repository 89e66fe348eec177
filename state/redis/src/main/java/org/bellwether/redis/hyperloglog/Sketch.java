package org.bellwether.redis.hyperloglog;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.toolkit.CommandError;

/// One HyperLogLog in Redis's format (see `docs/formats.md`), as one command sees and changes it. Any client can write the
/// string, so each method checks the bytes that it uses, and throws a [CommandError] if they are corrupt.
///
/// A sparse value has many possible encodings. Runs are split and joined by the same rules as in Redis, so that the same
/// commands give the same bytes, and make the value dense at the same moment.
final class Sketch {
    private static final int HEADER_BYTES = 16;
    private static final byte[] MAGIC = {'H', 'Y', 'L', 'L'};
    private static final int ENCODING_AT = 4;
    private static final byte DENSE = 0;
    private static final byte SPARSE = 1;
    private static final int CACHE_AT = 8;
    /// In the last byte of the header.
    private static final int STALE_FLAG = 0x80;

    private static final int REGISTER_BITS = 6;
    private static final int REGISTER_MASK = (1 << REGISTER_BITS) - 1;
    private static final int DENSE_BYTES = HEADER_BYTES
            + Registers.COUNT * REGISTER_BITS / Byte.SIZE;

    /// Redis's default for `hll-sparse-max-bytes`. A value that would grow beyond it becomes dense.
    private static final int SPARSE_GROWTH_BYTES_MAX = 3000;
    /// Two bytes for each register. A longer value is corrupt.
    private static final int SPARSE_BYTES_MAX = HEADER_BYTES + 2 * Registers.COUNT;
    private static final int RANK_FLAG = 0x80;
    private static final int LONG_ZEROS_FLAG = 0x40;
    private static final int SHORT_ZEROS_MAX = 64;
    private static final int RANK_RUN_MAX = 4;
    private static final int SPARSE_RANK_MAX = 32;
    /// The bytes of three runs that replace one.
    private static final int SPLIT_BYTES_MAX = 5;
    /// How often, after a change, a run is compared with the next one.
    private static final int JOIN_ATTEMPTS = 5;
    private static final int STEP_RUN_BYTES = 4;

    private final Work work;
    private byte[] bytes;
    private int length;
    /// Whether this object has made the array, and so may change it.
    private boolean ownsBytes;
    /// A run and its first register. A search for a later register starts there, which makes `PFMERGE` linear.
    private int knownRun = HEADER_BYTES;
    private int knownIndex;

    /// @param bytes only the header if the length exceeds [#SPARSE_BYTES_MAX]
    private Sketch(byte[] bytes, int length, Work work) {
        this.bytes = bytes;
        this.length = length;
        this.work = work;
    }

    static Sketch empty(Work work) {
        var sketch = new Sketch(Arrays.copyOf(MAGIC, HEADER_BYTES + 2), HEADER_BYTES + 2, work);
        sketch.bytes[ENCODING_AT] = SPARSE;
        putRun(sketch.bytes, HEADER_BYTES, 0, Registers.COUNT);
        return sketch;
    }

    /// Checks only the header and the length.
    static Sketch of(StringValue value, Work work) {
        int length = value.length();
        var bytes = length > SPARSE_BYTES_MAX ? value.read(0, HEADER_BYTES) : value.readAll();
        boolean isValid = length >= HEADER_BYTES
                && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
                && (bytes[ENCODING_AT] == SPARSE
                        || (bytes[ENCODING_AT] == DENSE && length == DENSE_BYTES));
        if (!isValid)
            throw new CommandError("WRONGTYPE Key is not a valid HyperLogLog string value.");
        return new Sketch(bytes, length, work);
    }

    private static CommandError corruption() {
        return new CommandError("INVALIDOBJ Corrupted HLL object detected");
    }

    boolean isDense() {
        return bytes[ENCODING_AT] == DENSE;
    }

    boolean hasCachedCount() {
        return (bytes[HEADER_BYTES - 1] & STALE_FLAG) == 0;
    }

    long cachedCount() {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong(CACHE_AT);
    }

    /// @return whether a register has changed
    boolean add(byte[] element) {
        // Hashing takes twice as long as copying.
        work.addBytes(2L * element.length);
        long hash = MurmurHash.of(element);
        int zeros = Long.numberOfTrailingZeros(hash >>> Registers.INDEX_BITS);
        return raise((int) (hash & (Registers.COUNT - 1)),
                Math.min(zeros, Registers.RANK_BITS) + 1);
    }

    void raiseTo(Registers registers) {
        work.add(4 * Registers.PASS_STEPS);
        for (int index = 0; index < Registers.COUNT; index++) {
            if (registers.get(index) > 0) raise(index, registers.get(index));
        }
    }

    void mergeInto(Registers registers) {
        if (isDense()) {
            mergeDenseInto(registers);
        } else {
            mergeSparseInto(registers);
        }
    }

    void makeDense() {
        if (isDense()) return;
        var registers = new Registers(work);
        mergeSparseInto(registers);
        work.addBytes(DENSE_BYTES);
        bytes = Arrays.copyOf(Arrays.copyOf(bytes, HEADER_BYTES), DENSE_BYTES);
        length = DENSE_BYTES;
        ownsBytes = true;
        bytes[ENCODING_AT] = DENSE;
        raiseTo(registers);
    }

    /// Returns the string, with its cached count marked as stale. This object must not be used afterwards.
    byte[] finish() {
        if (!ownsBytes || bytes.length != length) copyBytes(length);
        bytes[HEADER_BYTES - 1] = (byte) (bytes[HEADER_BYTES - 1] | STALE_FLAG);
        return bytes;
    }

    private void copyBytes(int capacity) {
        work.addBytes(capacity);
        bytes = Arrays.copyOf(bytes, capacity);
        ownsBytes = true;
    }

    private boolean raise(int index, int rank) {
        if (rank > SPARSE_RANK_MAX) makeDense();
        return isDense() ? raiseDense(index, rank) : raiseSparse(index, rank);
    }

    /// Returns 0 behind the end, like the byte that ends a string in Redis.
    private int byteAt(int at) {
        return at < length ? Byte.toUnsignedInt(bytes[at]) : 0;
    }

    // The dense encoding.

    private boolean raiseDense(int index, int rank) {
        int at = HEADER_BYTES + index * REGISTER_BITS / Byte.SIZE;
        int shift = index * REGISTER_BITS % Byte.SIZE;
        int pair = byteAt(at) | (byteAt(at + 1) << Byte.SIZE);
        if (((pair >> shift) & REGISTER_MASK) >= rank) return false;
        if (!ownsBytes) copyBytes(length);
        pair = (pair & ~(REGISTER_MASK << shift)) | (rank << shift);
        bytes[at] = (byte) pair;
        if (at + 1 < length) bytes[at + 1] = (byte) (pair >> Byte.SIZE);
        return true;
    }

    private void mergeDenseInto(Registers registers) {
        work.add(Registers.PASS_STEPS);
        var dense = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        for (int word = 0; word < Registers.COUNT / Long.BYTES; word++) {
            // Six bytes hold eight registers. They move apart in fours, in pairs, and one by one.
            long bits = dense.getLong(HEADER_BYTES + REGISTER_BITS * word - 2) >>> 16;
            bits = (bits & 0xff_ffffL) | ((bits >>> 24) << 32);
            bits = (bits & 0x0000_0fff_0000_0fffL) | ((bits << 4) & 0x0fff_0000_0fff_0000L);
            bits = (bits & 0x003f_003f_003f_003fL) | ((bits << 2) & 0x3f00_3f00_3f00_3f00L);
            registers.raiseEight(word, bits);
        }
    }

    // The sparse encoding: runs of registers with the same rank. A run is named by the offset of its first byte.

    private int rankOf(int run) {
        return (bytes[run] & RANK_FLAG) == 0 ? 0 : ((bytes[run] >> 2) & (SPARSE_RANK_MAX - 1)) + 1;
    }

    private int registersOf(int run) {
        int first = bytes[run];
        if ((first & RANK_FLAG) != 0) return (first & (RANK_RUN_MAX - 1)) + 1;
        if (first < LONG_ZEROS_FLAG) return first + 1;
        return (((first - LONG_ZEROS_FLAG) << Byte.SIZE) | byteAt(run + 1)) + 1;
    }

    private int after(int run) {
        return run + (bytes[run] >= LONG_ZEROS_FLAG ? 2 : 1);
    }

    /// Writes a run unless it is empty, and returns the offset after it.
    private static int putRun(byte[] to, int at, int rank, int registers) {
        if (registers == 0) return at;
        if (rank == 0 && registers > SHORT_ZEROS_MAX) {
            to[at] = (byte) (LONG_ZEROS_FLAG | ((registers - 1) >> Byte.SIZE));
            to[at + 1] = (byte) (registers - 1);
            return at + 2;
        }
        to[at] = (byte) ((rank == 0 ? 0 : RANK_FLAG | ((rank - 1) << 2)) | (registers - 1));
        return at + 1;
    }

    private void mergeSparseInto(Registers registers) {
        if (length > SPARSE_BYTES_MAX) throw corruption();
        work.add(length / 2);
        int index = 0;
        for (int run = HEADER_BYTES; run < length; run = after(run)) {
            int end = index + registersOf(run);
            if (end > Registers.COUNT) throw corruption();
            int rank = rankOf(run);
            for (int i = index; rank > 0 && i < end; i++)
                registers.raise(i, rank);
            index = end;
        }
        if (index != Registers.COUNT) throw corruption();
    }

    private boolean raiseSparse(int index, int rank) {
        int run = findRun(index);
        int old = rankOf(run);
        if (old >= rank) return false;
        int first = run == knownRun ? knownIndex : knownIndex + registersOf(knownRun);
        var split = new byte[SPLIT_BYTES_MAX];
        int splitBytes = putRun(split, 0, old, index - first);
        splitBytes = putRun(split, splitBytes, rank, 1);
        splitBytes = putRun(split, splitBytes, old, first + registersOf(run) - index - 1);
        int next = after(run);
        int growth = run + splitBytes - next;
        if (growth > 0 && length + growth > SPARSE_GROWTH_BYTES_MAX) {
            makeDense();
            return raiseDense(index, rank);
        }
        if (!ownsBytes || bytes.length < length + SPLIT_BYTES_MAX)
            copyBytes(length + length / 8 + SPLIT_BYTES_MAX);
        moveTail(next, growth);
        System.arraycopy(split, 0, bytes, run, splitBytes);
        joinRuns(knownRun);
        return true;
    }

    /// Returns the run that holds a register, and sets [#knownRun] to the run before it, or to the first run.
    private int findRun(int index) {
        if (length > SPARSE_BYTES_MAX || length == HEADER_BYTES) throw corruption();
        if (index < knownIndex + registersOf(knownRun)) {
            knownRun = HEADER_BYTES;
            knownIndex = 0;
        }
        int start = knownRun;
        int run = start;
        int first = knownIndex;
        while (run < length) {
            int end = first + registersOf(run);
            if (index < end) break;
            knownRun = run;
            knownIndex = first;
            first = end;
            run = after(run);
        }
        work.add(1 + (run - start) / STEP_RUN_BYTES);
        if (run >= length) throw corruption();
        return run;
    }

    private void joinRuns(int from) {
        int run = from;
        for (int i = 0; i < JOIN_ATTEMPTS && run + 1 < length; i++) {
            int rank = rankOf(run);
            int registers = rank > 0 && rank == rankOf(run + 1)
                    ? registersOf(run) + registersOf(run + 1)
                    : Integer.MAX_VALUE;
            if (registers <= RANK_RUN_MAX) {
                putRun(bytes, run, rank, registers);
                moveTail(run + 2, -1);
            } else {
                run = after(run);
            }
        }
    }

    private void moveTail(int from, int distance) {
        if (distance != 0 && from < length) {
            work.addBytes(length - from);
            System.arraycopy(bytes, from, bytes, from + distance, length - from);
        }
        length += distance;
    }
}
