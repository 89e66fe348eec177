package org.bellwether.node.requests;

import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;

/// A read that waits for its outcome.
public class PendingRead extends PendingCall {
    public final Read read;
    /// Whether the rows were just read into memory, so that the read is answered without another check.
    public boolean rowsLoaded;
    /// How often the read was performed. It is repeated while it finds a key that has just expired.
    public int attempts;

    public PendingRead(Read read, long deadlineNanos, Consumer<? super Outcome> reply) {
        super(deadlineNanos, reply);
        this.read = read;
    }

    /// Whether this read must be answered in the same turn as the one before.
    public boolean joins() {
        var caller = readCaller();
        return caller != null && caller.joins();
    }
}
