package org.bellwether.resp.connection;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.zip.CRC32C;
import org.bellwether.api.Bytes;
import org.bellwether.resp.session.ParsedRequest;
import org.bellwether.resp.session.QueuedTransaction;
import org.jspecify.annotations.Nullable;

/// The keys that a connection had yet to write when its client left; see [AbandonedWrites]. It
/// keeps only hashes, and ignores databases, so at worst a write waits in vain.
final class WriteBacklog {

    /// Stands for the keys of a write that names none, as `FLUSHALL` does, or too many.
    private static final int ANY_KEY = 0;
    /// More than the requests in a socket's buffer have.
    private static final int KEYS_MAX = 256 * 1024;
    /// Further such writes hold only their like, or a bulk load of them would stop all clients.
    private static final int ANY_KEY_WRITES_MAX = 16;
    private static final long OFFSET_MAX = Integer.MAX_VALUE;

    /// Sorted. Each has the hash of a key in its upper half, and in its lower half the number of a
    /// request that writes it, as an offset from [#firstWrite].
    private long[] entries = new long[4];
    private int size;
    private int anyKeyWrites;
    private long firstWrite;
    private long lastWrite;
    /// The requests before this number are answered or dropped.
    private long firstPending;
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(1,
            Comparator.comparingLong(Waiter::number));

    private record Waiter(long number, Runnable resume) {}

    private WriteBacklog() {}

    /// Collects the writes up to the first command that may block, because that could wait for one
    /// of the writes that are held.
    ///
    /// @return null if there are none
    static @Nullable WriteBacklog of(Iterable<StartedRequest> started,
            Iterable<ReceivedRequest> waiting, QueuedTransaction multi) {
        var backlog = new WriteBacklog();
        if (backlog.addStarted(started)) backlog.addWaiting(waiting, multi);
        Arrays.sort(backlog.entries, 0, backlog.size);
        return backlog.size == 0 ? null : backlog;
    }

    /// Returns false if one of them may block.
    private boolean addStarted(Iterable<StartedRequest> started) {
        for (var each : started) {
            if (each.isAnswered()) continue;
            if (mayWait(each.parsed())) return false;
            add(each.parsed().number(), each.commands());
        }
        return true;
    }

    private void addWaiting(Iterable<ReceivedRequest> waiting, QueuedTransaction multi) {
        var transaction = multi.isOpen() ? new ArrayList<>(multi.queued()) : null;
        for (var each : waiting) {
            if (transaction == null) {
                if (mayWait(each)) return;
                if (each.beginsTransaction()) transaction = new ArrayList<>();
                add(each.number(), List.of(each));
            } else if (each.endsTransaction()) {
                if (each.isExec()) add(each.number(), transaction);
                transaction = null;
            } else {
                transaction.add(each);
            }
        }
    }

    private static boolean mayWait(ParsedRequest request) {
        return request.mayBlock() || request.waitsForReplicas();
    }

    private void add(long number, @Nullable List<ParsedRequest> commands) {
        for (int key : keysOf(commands, KEYS_MAX - size)) {
            if (size == 0) firstWrite = number;
            lastWrite = number;
            if (key == ANY_KEY && ++anyKeyWrites > ANY_KEY_WRITES_MAX) return;
            if (size == entries.length) entries = Arrays.copyOf(entries, 2 * size);
            entries[size++] = entry(key, Math.min(number - firstWrite, OFFSET_MAX));
        }
    }

    private static long entry(int key, long offset) {
        return (long) key << Integer.SIZE | offset;
    }

    /// Returns the hashes of the keys of all writes among the commands.
    ///
    /// @param commands null if they are not known
    static int[] keysOf(@Nullable List<ParsedRequest> commands, int keysMax) {
        if (commands == null) return new int[]{ANY_KEY};
        var keys = new ArrayList<Bytes>();
        for (var each : commands) {
            if (!each.mayChangeKeys()) continue;
            if (each.keyCount() > keysMax || !keys.addAll(each.keys()) || keys.size() > keysMax)
                return new int[]{ANY_KEY};
        }
        var hashes = new int[keys.size()];
        Arrays.setAll(hashes, i -> hashOf(keys.get(i)));
        return hashes;
    }

    private static int hashOf(Bytes key) {
        var checksum = new CRC32C();
        checksum.update(key.array());
        return (int) checksum.getValue() | 1;
    }

    /// Runs a task after the last write to one of these keys, or returns false if none is pending.
    boolean await(int[] keys, Runnable resume) {
        long last = lastWriteTo(ANY_KEY);
        for (int key : keys)
            last = Math.max(last, key == ANY_KEY ? lastWrite : lastWriteTo(key));
        return last >= firstPending && waiters.add(new Waiter(last, resume));
    }

    /// Returns -1 if there is none.
    private long lastWriteTo(int key) {
        int behind = -Arrays.binarySearch(entries, 0, size, entry(key, OFFSET_MAX + 1)) - 1;
        boolean exists = behind > 0 && entries[behind - 1] >> Integer.SIZE == key;
        return exists ? firstWrite + (entries[behind - 1] & OFFSET_MAX) : -1;
    }

    boolean isLastWrite(long number) {
        return number == lastWrite;
    }

    /// Takes the number of the first pending request, and returns whether writes are left.
    boolean advanceTo(long number) {
        firstPending = number;
        while (!waiters.isEmpty() && waiters.element().number < number)
            waiters.remove().resume.run();
        return number <= lastWrite;
    }

    long heldBytes() {
        return (long) Long.BYTES * entries.length;
    }
}
