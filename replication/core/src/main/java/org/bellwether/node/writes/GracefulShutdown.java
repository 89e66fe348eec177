package org.bellwether.node.writes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;

/// Lets a node stop or leave the cluster without losing replies. Other nodes send nothing more to a removed node,
/// not even the outcomes of its writes. So the node first waits for these, and accepts no new writes meanwhile.
public final class GracefulShutdown {
    private static final Duration REPLIES_MAX = Duration.ofSeconds(1);

    private final Loop loop;
    private final Duration tick;
    private final NodeContext context;
    private final Writes writes;
    private final BooleanSupplier hasOtherWrites;
    private final NodeId self;
    /// Requests to remove this node that clients sent to it, and that were not refused.
    private int removalsPending;
    private final List<Runnable> listeners = new ArrayList<>();
    private boolean wasRemovedAtLastHeartbeat;

    /// @param hasOtherWrites whether outcomes that `writes` does not know are on their way to or from this node
    public GracefulShutdown(NodeId self, Loop loop, Duration tick, NodeContext context,
            Writes writes,
            BooleanSupplier hasOtherWrites) {
        this.hasOtherWrites = hasOtherWrites;
        this.loop = loop;
        this.tick = tick;
        this.context = context;
        this.writes = writes;
        this.self = self;
    }

    /// Whether this node is leaving the cluster and accepts no more writes.
    public boolean isLeaving() {
        return removalsPending > 0;
    }

    /// @param listener run when a client asks this node to leave; the leader may still refuse
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /// Whether this command removes this node.
    public boolean isRequestedBy(Command command) {
        return command instanceof Command.Remove(var node) && node.equals(self);
    }

    public void leave(Command removal, Ack ack, long deadlineNanos,
            Consumer<? super Outcome> reply) {
        removalsPending++;
        listeners.forEach(Runnable::run);
        awaitWritesAnswered(REPLIES_MAX, () -> {
            if (context.core() == null) {
                reply.accept(context.notReady());
                return;
            }
            writes.add(removal, ack, deadlineNanos, outcome -> {
                // If the removal is refused, the node continues.
                if (!(outcome instanceof Outcome.Applied)) removalsPending--;
                reply.accept(outcome);
            });
        });
    }

    /// Runs `done` once all writes sent to this node are answered, or after `timeout`.
    public void awaitWritesAnswered(Duration timeout, Runnable done) {
        awaitWritesAnswered(loop.nanoTime() + timeout.toNanos(), done);
    }

    private void awaitWritesAnswered(long deadlineNanos, Runnable done) {
        if (context.core() != null && (writes.hasUnanswered() || hasOtherWrites.getAsBoolean())
                && loop.nanoTime() - deadlineNanos < 0) {
            loop.schedule(tick, () -> awaitWritesAnswered(deadlineNanos, done));
        } else {
            done.run();
        }
    }

    /// Called at each heartbeat interval. A removed node stops one interval late, so that the client that requested
    /// the removal gets its reply.
    public boolean mustStop(boolean removed) {
        boolean stop = removed && wasRemovedAtLastHeartbeat;
        wasRemovedAtLastHeartbeat = removed;
        return stop;
    }
}
