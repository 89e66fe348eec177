package org.bellwether.frontend.security;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.bellwether.frontend.security.AuditFiles.Kind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records logins and changes on a thread of its own, so that a slow disk delays no request. Used on the node's event loop.
///
/// Clients can log in thousands of times a second. So a login that equals an earlier one of the same period is only counted,
/// and the count is written when the period ends. So is the join that a node repeats while it waits for a cluster.
public final class AuditLog implements AutoCloseable {
    /// After this time, the caller calls [#endPeriod].
    public static final Duration PERIOD = Duration.ofMinutes(1);
    /// Different logins in one period. Further ones are counted together.
    static final int LOGINS_MAX = 1_000;
    /// Equal flushes in one period that get a line of their own.
    static final int FLUSHES_MAX = 10;
    private static final int WAITING_MAX = 4 * LOGINS_MAX;
    private static final Duration CLOSE_MAX = Duration.ofSeconds(2);
    private static final Logger log = LoggerFactory.getLogger(AuditLog.class);

    private final AuditFiles files;
    private final Executor loop;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            task -> Thread.ofPlatform().name("audit").daemon().unstarted(task));
    /// How often each record was repeated in this period.
    private final Map<AuditRecord, Long> repeats = new LinkedHashMap<>();
    /// How often each flush was made in this period.
    private final Map<AuditRecord, Long> flushes = new LinkedHashMap<>();
    /// Records that could not be written, since the last one that could.
    private final AtomicLong lost = new AtomicLong();

    /// @param loop the node's event loop
    public AuditLog(AuditFiles files, Executor loop) {
        this.files = files;
        this.loop = loop;
    }

    public void addChange(AuditRecord change) {
        if (isRetriedJoin(change) && repeats.size() < LOGINS_MAX)
            writeOrCount(change);
        else
            write(Kind.CHANGES, change, 1);
    }

    /// Records a command that deletes or exchanges databases. An application may do that all the
    /// time, and must not displace other records, so frequent ones are only counted.
    ///
    /// @param entryBefore the log entry up to which a restore undoes it
    public void addFlush(AuditRecord flush, long entryBefore) {
        if (flushes.merge(flush, 1L, Long::sum) > FLUSHES_MAX) return;
        write(Kind.CHANGES, new AuditRecord(flush.user(), flush.from(), flush.action(),
                flush.detail() + ", after entry " + entryBefore, flush.result()), 1);
    }

    private static boolean isRetriedJoin(AuditRecord record) {
        return record.action().equals("join") && record.result().equals(AuditRecord.UNAVAILABLE);
    }

    private static Kind kindOfRepeated(AuditRecord record) {
        return isRetriedJoin(record) ? Kind.CHANGES : Kind.LOGINS;
    }

    /// @param login also a request that was refused for lack of a permission
    void addLogin(AuditRecord login) {
        var key = repeats.size() < LOGINS_MAX || repeats.containsKey(login)
                ? login
                : new AuditRecord("", null, login.action(), "further clients", login.result());
        writeOrCount(key);
    }

    private void writeOrCount(AuditRecord key) {
        if (repeats.putIfAbsent(key, 0L) == null)
            write(kindOfRepeated(key), key, 1);
        else
            repeats.merge(key, 1L, Long::sum);
    }

    /// Writes the counts of repeated records.
    public void endPeriod() {
        repeats.forEach((record, count) -> {
            if (count > 0) write(kindOfRepeated(record), record, count);
        });
        repeats.clear();
        flushes.forEach((record, count) -> {
            if (count > FLUSHES_MAX) write(Kind.CHANGES, record, count - FLUSHES_MAX);
        });
        flushes.clear();
    }

    private void write(Kind kind, AuditRecord record, long count) {
        var time = Instant.now();
        try {
            thread.execute(() -> append(kind, time, record, count));
        } catch (RejectedExecutionException full) {
            lost.addAndGet(count);
        }
    }

    private void append(Kind kind, Instant time, AuditRecord record, long count) {
        long gap = lost.get();
        try {
            if (gap > 0) {
                files.append(Kind.CHANGES, time, AuditRecord.ofNode("records_lost", ""), gap);
                lost.addAndGet(-gap);
            }
            files.append(kind, time, record, count);
        } catch (IOException broken) {
            if (lost.getAndAdd(count) == 0)
                log.warn("cannot write the audit log: {}", broken.toString());
        }
    }

    /// Reads the latest lines.
    ///
    /// @param done called on the loop; with null if they cannot be read at the moment
    public void read(Kind kind, Consumer<byte @Nullable []> done) {
        try {
            thread.execute(() -> {
                byte[] lines = tail(kind);
                loop.execute(() -> done.accept(lines));
            });
        } catch (RejectedExecutionException full) {
            done.accept(null);
        }
    }

    private byte @Nullable [] tail(Kind kind) {
        try {
            return files.tail(kind);
        } catch (IOException broken) {
            log.warn("cannot read the audit log: {}", broken.toString());
            return null;
        }
    }

    /// Writes the records that wait. Called off the loop, when that adds no more.
    @Override
    public void close() {
        endPeriod();
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS))
                log.warn("the last records of the audit log were not written in time");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
