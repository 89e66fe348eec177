package org.bellwether.archive.importing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.bellwether.archive.importing.ImportState.StreamPosition;
import org.jspecify.annotations.Nullable;

/// Writes the commands of an import to the cluster in their order, one batch at a time. Each batch is
/// one write together with the [ImportState], so no command is lost or applied twice.
final class ImportWriter {
    /// The leader executes so much within one turn of its loop.
    private static final int BATCH_WORDS_MAX = 4_096;
    private static final long BATCH_BYTES_MAX = 512 * 1024;
    private static final long QUEUED_BYTES_MAX = 8 << 20;
    private static final int UNIT_BYTES = 100;
    private static final long IDLE_MILLIS = 1_000;

    private final ClusterConnection cluster;
    private final ImportTasks tasks;
    /// What the cluster has committed.
    private volatile ImportState state = ImportState.parse("");
    /// These three belong to the thread that sends.
    private String claim = "";
    private long attempts;
    private boolean hasEnded;
    private final Deque<Unit> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long added;
    private boolean isEnding;
    private final AtomicLong written = new AtomicLong();

    /// Commands that become visible together, unless they are too large for one write.
    ///
    /// @param shard whose position they change; null for none
    /// @param start its position before them
    /// @param end   its position after them
    /// @param state replaces the whole state; null to keep it
    private record Unit(List<ImportedCommand> commands, @Nullable String shard,
            @Nullable StreamPosition start, @Nullable StreamPosition end,
            @Nullable ImportState state) {
        /// Ends the import.
        static final Unit LAST = new Unit(List.of(), "", null, null, null);

        long bytes() {
            long bytes = UNIT_BYTES;
            for (var command : commands)
                bytes += command.bytes();
            return bytes;
        }

        int words() {
            int words = 0;
            for (var command : commands)
                words += 2 + command.words().size();
            return words;
        }
    }

    ImportWriter(ClusterConnection cluster, ImportTasks tasks) {
        this.cluster = cluster;
        this.tasks = tasks;
    }

    /// @param first the state that the cluster has
    void start(ImportState first) {
        state = first;
        claim = first.batch();
        tasks.start("import-writer", () -> {
            try (cluster) {
                while (!hasEnded)
                    writeNext();
            }
        });
    }

    // For the threads that read the source. They wait while the queue is full.

    void add(ImportedCommand command) {
        add(new Unit(List.of(command), null, null, null, null));
    }

    /// Adds commands of a shard's stream.
    void add(List<ImportedCommand> commands, String shard, StreamPosition start,
            StreamPosition end) {
        add(new Unit(commands, shard, start, end, null));
    }

    /// Replaces the state and performs the commands as one write, after all that was added. Returns when
    /// that is committed. No other thread may add commands meanwhile.
    void change(ImportState next, List<ImportedCommand> commands) {
        drain();
        add(new Unit(commands, null, null, null, next));
        drain();
    }

    private synchronized void add(Unit unit) {
        while (!isEnding && queuedBytes > QUEUED_BYTES_MAX)
            waitFor(IDLE_MILLIS / 10);
        if (isEnding) return;
        isEnding = unit.equals(Unit.LAST);
        if (queue.isEmpty()) notifyAll();
        queue.addLast(unit);
        queuedBytes += unit.bytes();
        added++;
    }

    @SuppressWarnings("WaitNotInLoop") // The callers check their conditions again.
    private void waitFor(long millis) {
        tasks.check();
        try {
            wait(millis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    /// Waits until all that was added so far is committed.
    void drain() {
        long wanted;
        synchronized (this) {
            wanted = added;
        }
        tasks.await(() -> written.get() >= wanted);
    }

    /// Ends the import after all that was added. Keys then expire again, and clients can write.
    /// Later commands are dropped: a source without writers still sends pings, and deletes expired keys.
    void end() {
        drain();
        add(Unit.LAST);
        drain();
    }

    /// Returns the committed state.
    ImportState state() {
        return state;
    }

    // The thread that sends.

    private void writeNext() {
        var batch = take();
        tasks.check();
        if (batch.isEmpty()) {
            ClusterConnection.requireNote(state.toNote(), cluster.note());
            return;
        }
        write(batch);
        written.addAndGet(batch.size());
    }

    private synchronized List<Unit> take() {
        if (queue.isEmpty()) waitFor(IDLE_MILLIS);
        var batch = new ArrayList<Unit>();
        long bytes = 0;
        int words = 0;
        while (!queue.isEmpty()) {
            var next = queue.getFirst();
            long more = next.bytes();
            bytes += more;
            words += next.words();
            if (!batch.isEmpty() && (bytes > BATCH_BYTES_MAX || words > BATCH_WORDS_MAX)) break;
            batch.add(queue.removeFirst());
            queuedBytes -= more;
        }
        notifyAll();
        return batch;
    }

    /// A refused batch is divided, until its parts fit into a write or one command is to blame.
    private void write(List<Unit> batch) {
        var refusal = tryToWrite(batch);
        if (refusal == null) return;
        var parts = batch.size() > 1 ? batch : halves(batch.getFirst(), refusal);
        write(parts.subList(0, parts.size() / 2));
        write(parts.subList(parts.size() / 2, parts.size()));
    }

    private static List<Unit> halves(Unit unit, String refusal) {
        var commands = unit.commands;
        if (commands.size() < 2 || unit.start == null) {
            throw ImportException.refused("the cluster refuses "
                    + (commands.isEmpty() ? "the import" : commands.getFirst()) + ": "
                    + (commands.isEmpty() ? refusal : withAdvice(refusal)));
        }
        int half = commands.size() / 2;
        var middle = unit.start.withDone(unit.start.done() + half);
        return List.of(new Unit(commands.subList(0, half), unit.shard, unit.start, middle, null),
                new Unit(commands.subList(half, commands.size()), unit.shard, middle, unit.end,
                        null));
    }

    private static String withAdvice(String refusal) {
        return refusal.replaceFirst("\\.$", "") + ". " + (refusal.contains("'maxmemory'")
                ? "Raise maxmemory, and run the import again"
                : ImportException.BEGIN_AGAIN);
    }

    private @Nullable String tryToWrite(List<Unit> batch) {
        var base = Objects.requireNonNullElse(batch.getFirst().state, state);
        var positions = new TreeMap<>(base.positions());
        var commands = new ArrayList<ImportedCommand>();
        for (var unit : batch) {
            commands.addAll(unit.commands);
            if (unit.shard != null && unit.end != null) positions.put(unit.shard, unit.end);
        }
        var next = base.withPositions(positions).withBatch(claim + "/" + ++attempts);
        boolean ends = batch.getLast().equals(Unit.LAST);
        if (ends) commands.addAll(next.cleanup());
        var refusal = cluster.apply(state.toNote(), ends ? "" : next.toNote(), commands);
        if (refusal != null) return refusal;
        state = next;
        hasEnded = ends;
        return null;
    }
}
