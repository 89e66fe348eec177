package org.bellwether.machine.tree;

/// Counts the work of one command in steps of about 20 ns. Steps, unlike time, are the same on every node.
public final class Work {
    /// Bytes that one step copies or compares.
    private static final int STEP_BYTES = 64;

    private final long stepsMax;
    private long steps;

    public Work(long stepsMax) {
        this.stepsMax = stepsMax;
    }

    /// @throws WorkLimitException if the command has used up its steps
    public void add(long more) {
        steps += more;
        if (steps > stepsMax) throw new WorkLimitException("command", steps, stepsMax, "steps");
    }

    /// Counts one step, and those for copying or comparing this many bytes.
    public void addBytes(long bytes) {
        add(1 + bytes / STEP_BYTES);
    }

    public long steps() {
        return steps;
    }
}
