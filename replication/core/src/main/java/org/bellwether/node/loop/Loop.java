package org.bellwether.node.loop;

import java.time.Duration;
import java.util.concurrent.Executor;

/// The thread that owns a node. It runs tasks one after the other, in the order given. In the
/// server it is a Netty event loop, in the simulation a queue on virtual time.
///
/// [#execute] may be called from any thread, the other methods on the loop only.
public interface Loop extends Executor {
    /// Returns monotonic time in nanoseconds, from an arbitrary origin.
    long nanoTime();

    /// Returns the processor time that the loop has used, in nanoseconds.
    long processorNanos();

    /// Runs a task on the loop after a delay. Even without a delay, everything that has already
    /// arrived comes first.
    void schedule(Duration delay, Runnable task);

    /// Runs a task at the end of the current turn, after everything that has already arrived. So
    /// all requests of one turn form one batch.
    void atEndOfTurn(Runnable task);
}
