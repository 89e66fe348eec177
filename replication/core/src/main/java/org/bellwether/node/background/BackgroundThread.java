package org.bellwether.node.background;

import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs slow tasks, such as reading and writing whole tables, one at a time. The results arrive on
/// the loop, unless the node has stopped.
public final class BackgroundThread {
    private static final Logger log = LoggerFactory.getLogger(BackgroundThread.class);

    private final Executor thread;
    private final Loop loop;
    private final NodeContext context;

    public BackgroundThread(Executor thread, Loop loop, NodeContext context) {
        this.thread = thread;
        this.loop = loop;
        this.context = context;
    }

    /// @param task   may block
    /// @param failed called on the loop instead of `done`
    public <T> void run(Callable<T> task, Consumer<T> done, Consumer<Exception> failed) {
        thread.execute(() -> {
            try {
                var result = task.call();
                answer(() -> done.accept(result));
            } catch (Exception failure) {
                answer(() -> failed.accept(failure));
            } catch (Error broken) {
                answer(() -> context.fail(broken));
            }
        });
    }

    /// Like [#run], for tasks that read this node's tables for a client. If the tables cannot be
    /// read, the client is told first, and then the node stops, unless its tables are being
    /// replaced anyway.
    ///
    /// @param failed told a reason for the client, which names no file
    public <T> void read(Callable<T> task, Consumer<T> done, Consumer<String> failed) {
        run(task, done, failure -> {
            boolean isCongestion = failure instanceof StorageCongestedException;
            if (!isCongestion)
                log.warn("cannot read the stored data for a client: {}", failure.toString());
            failed.accept("the keys could not be read" + (isCongestion
                    ? ", because too many writes are pending"
                    : "; the node's log says why"));
            boolean isDamage = failure instanceof StorageException && !isCongestion;
            if (isDamage && context.tablesAreTrusted()) context.fail(failure);
        });
    }

    /// Like [#read(Callable, Consumer, Consumer)], and reports the task's time to its caller.
    public <T> void read(PendingCall caller, Callable<T> task, Consumer<T> done,
            Consumer<String> failed) {
        record Timed<R>(R result, long nanos) {}
        read(() -> {
            long beganNanos = loop.nanoTime();
            return new Timed<>(task.call(), loop.nanoTime() - beganNanos);
        }, timed -> {
            caller.onExecuted(0, timed.nanos);
            done.accept(timed.result);
        }, failed);
    }

    private void answer(Runnable answer) {
        loop.execute(() -> {
            if (context.raft() == null) return;
            try {
                answer.run();
            } catch (Throwable broken) {
                context.fail(broken);
            }
        });
    }
}
