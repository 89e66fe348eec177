package org.bellwether.machine.tree;

/// Counts the work of one command in steps of about 20 ns. Steps, unlike time, are the same on every node.
public final class Work {
    /// Bytes that one step copies or compares.
    private static final int STEP_BYTES = 64;

    private final long stepsMax;
    private final TurnBudget budget;
    private long steps;

    public Work(long stepsMax) {
        this(stepsMax, TurnBudget.unlimited());
    }

    /// @param budget shared with the other steps of a transaction
    public Work(long stepsMax, TurnBudget budget) {
        this.stepsMax = stepsMax;
        this.budget = budget;
    }

    /// @throws WorkLimitException if the command has used up its steps
    /// @throws TurnOverException  if the budget is used up
    public void add(long more) {
        steps += more;
        if (steps > stepsMax) throw new WorkLimitException("command", steps, stepsMax, "steps");
        budget.add(more);
    }

    /// Counts one step, and those for copying or comparing this many bytes.
    public void addBytes(long bytes) {
        add(1 + bytes / STEP_BYTES);
    }

    /// Counts work that follows the command in the same turn, and is no part of its limit.
    public void addLater(long more) {
        budget.addLater(more);
    }

    public long steps() {
        return steps;
    }
}
