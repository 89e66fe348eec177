package org.bellwether.node.loop;

import java.util.function.Consumer;

/// Checks the invariants of one node, and stops the node if one is broken. Used on the loop only.
///
/// [#require] is always on, and is for invariants without which the node would lose, repeat or
/// corrupt a write. The `expect` methods are on only in tests and in the simulation, because a
/// wrong count does less harm than an outage. Put a condition that takes time behind [#areAllOn].
///
/// A failed check stops the node before it throws, so a caller that catches the exception, such as
/// a front end, cannot hide it. The texts reach the log, and must contain no keys or values.
public final class InvariantChecks {
    private final boolean areAllOn;
    private final Consumer<Throwable> stopNode;
    private boolean isStoppingNode;

    public InvariantChecks(boolean areAllOn, Consumer<Throwable> stopNode) {
        this.areAllOn = areAllOn;
        this.stopNode = stopNode;
    }

    /// Turns all checks on if the property `bellwether.test.checks` is true. A failure then also
    /// counts as an uncaught exception, because a test's cluster may work on without the node.
    public static InvariantChecks ofProcess(Consumer<Throwable> stopNode) {
        if (!Boolean.getBoolean("bellwether.test.checks"))
            return new InvariantChecks(false, stopNode);
        return new InvariantChecks(true, failure -> {
            var thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
            stopNode.accept(failure);
        });
    }

    public boolean areAllOn() {
        return areAllOn;
    }

    /// @param otherwise says what has gone wrong
    public void require(boolean holds, String otherwise) {
        if (!holds) fail(otherwise);
    }

    /// @param otherwise says what has gone wrong
    public void expect(boolean holds, String otherwise) {
        if (areAllOn && !holds) fail(otherwise);
    }

    /// Compares a running total with the sum of the things that it counts.
    public void expectTotal(long total, String what, long sum) {
        if (areAllOn && total != sum) fail(what + " are counted as " + total + ", but are " + sum);
    }

    /// Fails a check whose text must be computed.
    public void fail(String what) {
        // A stopping node must answer all its callers, although its state is broken.
        if (isStoppingNode) return;
        var failure = new BrokenInvariantException(what);
        isStoppingNode = true;
        stopNode.accept(failure);
        isStoppingNode = false;
        throw failure;
    }
}
