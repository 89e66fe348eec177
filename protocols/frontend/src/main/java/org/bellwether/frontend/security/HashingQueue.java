package org.bellwether.frontend.security;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Runs slow cryptography on one thread. The sources of the work take turns, so that an address
/// with many logins does not delay the others.
///
/// Used on the node's event loop.
final class HashingQueue implements AutoCloseable {
    /// All users can log in at once through one proxy, with an old and a new password.
    static final int SOURCE_TASKS_MAX = 2 * SecuritySettings.USERS_MAX;
    private static final int TASKS_MAX = 8 * SOURCE_TASKS_MAX;

    private final Executor loop;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> Thread.ofPlatform().name("passwords").daemon().unstarted(task));
    private final SequencedMap<Object, Deque<Task>> waiting = new LinkedHashMap<>();
    private int size;
    private boolean isRunning;

    /// @param begins is asked at the task's turn; false drops the task
    /// @param work   runs on the thread, and returns what then runs on the loop
    record Task(BooleanSupplier begins, Supplier<Runnable> work) {}

    HashingQueue(Executor loop) { this.loop = loop; }

    /// Returns false if too many tasks are waiting.
    boolean add(Object source, Task task) {
        if (size == TASKS_MAX || thread.isShutdown()) return false;
        var ofSource = waiting.computeIfAbsent(source, _ -> new ArrayDeque<>());
        if (ofSource.size() == SOURCE_TASKS_MAX) return false;
        ofSource.addLast(task);
        size++;
        if (!isRunning) startNext();
        return true;
    }

    /// Returns the number of tasks from one turn of this source to its next; 1 if it has none left.
    int roundOf(Object source) { return waiting.containsKey(source) ? waiting.size() : 1; }

    private void startNext() {
        isRunning = true;
        while (size > 0 && !thread.isShutdown()) {
            var first = waiting.pollFirstEntry();
            var task = first.getValue().removeFirst();
            size--;
            if (!first.getValue().isEmpty()) waiting.putLast(first.getKey(), first.getValue());
            if (task.begins.getAsBoolean()) {
                thread.execute(() -> run(task));
                return;
            }
        }
        isRunning = false;
    }

    private void run(Task task) {
        try {
            loop.execute(task.work.get());
        } finally {
            loop.execute(this::startNext);
        }
    }

    @Override
    public void close() { thread.shutdownNow(); }
}
