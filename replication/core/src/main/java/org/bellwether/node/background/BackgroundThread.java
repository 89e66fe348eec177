package org.bellwether.node.background;

import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.storage.TableCorruption;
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

    /// Runs a task on this node's tables. Corruption that it meets starts their repair.
    ///
    /// @param task   may block
    /// @param failed called on the loop instead of `done`
    public <T> void run(Callable<T> task, Consumer<T> done, Consumer<Exception> failed) {
        build(task, done, failure -> {
            if (failure instanceof CorruptStorageException corrupt)
                context.tablesCorrupted(TableCorruption.badBlock(corrupt));
            failed.accept(failure);
        });
    }

    /// Like [#run], for a task that builds new tables, whose corruption says nothing about the present ones.
    public <T> void build(Callable<T> task, Consumer<T> done, Consumer<Exception> failed) {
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

    /// Like [#run], for tasks that read this node's tables for a client.
    ///
    /// @param failed told a reason for the client, which names no file
    public <T> void read(Callable<T> task, Consumer<T> done, Consumer<String> failed) {
        run(task, done, failure -> {
            if (!(failure instanceof StorageCongestedException))
                log.warn("cannot read the stored data for a client: {}", failure.toString());
            failed.accept("the keys could not be read" + switch (failure) {
                case StorageCongestedException _ -> ", because too many writes are pending";
                case CorruptStorageException _ -> ", because this node's data is corrupt";
                default -> "; the node's log says why";
            });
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
