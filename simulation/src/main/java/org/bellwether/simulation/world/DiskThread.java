package org.bellwether.simulation.world;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/// The disk thread of a running node. A task does its work at the end of its duration. If the
/// process dies during a task, part of the work is done.
public final class DiskThread implements Executor {
    private static final int OPERATIONS_OF_A_TASK_MAX = 8;
    /// A hang may end earlier than planned.
    private static final long HANG_POLL = 10 * World.MILLI;
    private static final long REPORT_POLL = World.MILLI;

    private final World world;
    private final Chance chance;
    private final SimulatedDisk disk;
    private final SimulatedLoop loop;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Runnable> lateReports = new ArrayDeque<>();
    private boolean busy;

    public DiskThread(World world, Chance chance, SimulatedDisk disk, SimulatedLoop loop) {
        this.world = world;
        this.chance = chance;
        this.disk = disk;
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        if (loop.isDead()) return;
        tasks.add(task);
        if (!busy) begin();
    }

    private void begin() {
        busy = true;
        world.after(disk.latency(), this::finish);
    }

    private void finish() {
        if (loop.isDead()) return;
        long notBefore = Math.max(disk.hangsUntil(), loop.stoppedUntil());
        if (world.now() < notBefore) {
            world.at(Math.min(notBefore, world.now() + HANG_POLL), this::finish);
            return;
        }
        try {
            loop.whileReporting(this, tasks.remove());
        } catch (RuntimeException | Error escaped) {
            world.violated("a task of the disk thread threw " + FailureText.describe(escaped));
        }
        busy = false;
        if (!tasks.isEmpty()) begin();
    }

    /// Whether the loop gets this report later. Reports keep their order.
    boolean holdsBack(Runnable report) {
        if (!disk.reportsLate() && lateReports.isEmpty()) return false;
        if (lateReports.isEmpty()) world.after(REPORT_POLL, this::reportLate);
        lateReports.add(report);
        return true;
    }

    private void reportLate() {
        if (disk.reportsLate()) {
            world.after(REPORT_POLL, this::reportLate);
        } else {
            while (!lateReports.isEmpty())
                loop.execute(lateReports.remove());
        }
    }

    /// The process died; its loop has already stopped. Part of its disk work may still have reached
    /// the disk.
    public void die() {
        if (tasks.isEmpty()) return;
        world.counts().count(FaultCounts.Kind.CRASHED_IN_DISK_TASK);
        disk.stopAfter(chance.below(OPERATIONS_OF_A_TASK_MAX));
        try {
            while (!tasks.isEmpty() && !disk.hasStopped())
                tasks.remove().run();
        } catch (SimulatedDisk.Stopped _) {
            // Expected: the process that would handle it is dead.
        }
        tasks.clear();
        disk.resume();
    }
}
