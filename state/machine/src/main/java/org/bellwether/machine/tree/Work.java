package org.bellwether.machine.tree;

import org.bellwether.memory.HeapSizes;

/// Counts the work of one command in steps of about 20 ns. Steps, unlike time, are the same on every node.
///
/// It also counts the memory that the command holds. The limit for that depends on the node's heap, so a command has one only
/// where one node executes it alone: in an entry, all nodes must come to the same outcome.
public final class Work {
    /// Bytes that one step copies or compares.
    private static final int STEP_BYTES = 64;

    /// A small object or the header of an array, with its place in a list that grows.
    private static final int OBJECT_BYTES = 28;

    private final long stepsMax;
    private final long heldBytesMax;
    private final TurnBudget budget;
    private long steps;
    private long heldBytes;
    private long blockBytes;

    public Work(long stepsMax) {
        this(stepsMax, Long.MAX_VALUE, TurnBudget.unlimited());
    }

    /// @param budget shared with the other steps of a transaction
    public Work(long stepsMax, long heldBytesMax, TurnBudget budget) {
        this.stepsMax = stepsMax;
        this.heldBytesMax = heldBytesMax;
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

    /// Reads the clock of the turn, after work that may have taken much longer than its steps.
    public void checkTime() {
        budget.checkTime();
    }

    public long steps() {
        return steps;
    }

    /// Counts memory that stays in use while the command goes on. Every loop that collects what it reads must call this.
    ///
    /// @param objects the number of objects and arrays; 0 if an array has only grown
    /// @param bytes   the contents of the arrays
    /// @throws WorkLimitException if the command holds too much
    public void hold(int objects, long bytes) {
        heldBytes += objects == 0
                ? bytes
                : (long) OBJECT_BYTES * objects + HeapSizes.ofArray(bytes);
        if (heldBytes > heldBytesMax)
            throw new WorkLimitException("command", heldBytes, heldBytesMax, "bytes of memory");
        budget.setCommandBytes(heldBytes + blockBytes);
    }

    /// Checks that the node has this much more memory for a moment. It is no part of the command's limit.
    void requireNodeMemory(long bytes) {
        budget.requireMemory(bytes);
    }

    /// Counts blocks or a large string. They draw on the node's memory, but are no part of the
    /// command's limit.
    ///
    /// @param bytes negative if some were dropped
    public void holdBlocks(long bytes) {
        blockBytes += bytes;
        budget.setCommandBytes(heldBytes + blockBytes);
    }

    /// Called before a command's changes pass to its entry, which counts them from then on.
    public void releaseAll() {
        heldBytes = 0;
        blockBytes = 0;
        budget.setCommandBytes(0);
    }

    /// Counts an array as [held][#hold], and returns it.
    public byte[] held(byte[] array) {
        hold(1, array.length);
        return array;
    }

    /// Runs a part of the command that keeps nothing of what it [holds][#hold].
    public void releaseAfter(Runnable part) {
        long before = heldBytes;
        part.run();
        heldBytes = before;
    }
}
