package org.bellwether.cli.serve;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Writes the lines of the log on a thread of its own, so that the node goes on while its output is not read, for example
/// because a pager waits or a log collector has stopped. Lines that do not fit into the memory for them are dropped, and a line
/// in their place says how many.
final class LogOutput extends OutputStream {
    private static final int WAITING_BYTES_MAX = 1024 * 1024;
    /// The longest wait for a reader when the process ends.
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);

    private final OutputStream target;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private int waitingBytes;
    private boolean isWriting;
    private long dropped;

    /// @param target may block
    LogOutput(OutputStream target) {
        this.target = target;
        Thread.ofPlatform().daemon().name("log").start(this::writeAll);
    }

    /// Replaces `System.err`, to which the loggers write.
    static LogOutput install() {
        var output = new LogOutput(System.err);
        System.setErr(new PrintStream(output, true, UTF_8));
        return output;
    }

    /// Makes `System.err` what it was before [#install].
    void uninstall() {
        awaitWritten();
        if (target instanceof PrintStream before) System.setErr(before);
    }

    @Override
    public void write(int oneByte) {
        write(new byte[]{(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        lock.lock();
        try {
            line.write(bytes, offset, length);
            if (length > 0 && bytes[offset + length - 1] == '\n') {
                add(line.toByteArray());
                line.reset();
            }
        } finally {
            lock.unlock();
        }
    }

    private void add(byte[] lines) {
        if (waitingBytes + lines.length > WAITING_BYTES_MAX) {
            dropped++;
            return;
        }
        if (dropped > 0) enqueue(noticeOfDropped());
        enqueue(lines);
    }

    private void enqueue(byte[] lines) {
        waiting.addLast(lines);
        waitingBytes += lines.length;
        changed.signalAll();
    }

    private byte[] noticeOfDropped() {
        var notice = dropped + " log lines were dropped here, because the output was not read"
                + System.lineSeparator();
        dropped = 0;
        return notice.getBytes(UTF_8);
    }

    private void writeAll() {
        while (true) {
            byte[] next = take();
            try {
                target.write(next);
                target.flush();
            } catch (IOException gone) {
                // The reader has gone. There is no other place for the log.
            }
        }
    }

    private byte[] take() {
        lock.lock();
        try {
            isWriting = false;
            changed.signalAll();
            while (waiting.isEmpty() && dropped == 0)
                changed.awaitUninterruptibly();
            isWriting = true;
            if (waiting.isEmpty()) return noticeOfDropped();
            var next = waiting.removeFirst();
            waitingBytes -= next.length;
            return next;
        } finally {
            lock.unlock();
        }
    }

    /// Waits until all lines are written, for 2 s at most.
    void awaitWritten() {
        lock.lock();
        try {
            long left = EXIT_TIMEOUT.toNanos();
            while (left > 0 && (isWriting || !waiting.isEmpty() || dropped > 0))
                left = changed.awaitNanos(left);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }
}
