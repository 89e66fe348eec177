package org.bellwether.node.shutdown;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.writes.Writes;

/// Lets a node stop or leave the cluster without losing replies. Other nodes send nothing more to a removed node,
/// not even the outcomes of its writes. So the node first waits for these, and accepts no new writes meanwhile.
public final class GracefulShutdown {
    /// Covers an election.
    private static final Duration REPLIES_MAX = Duration.ofSeconds(3);

    private final Loop loop;
    private final Duration tick;
    private final NodeContext context;
    private final Writes writes;
    private final BooleanSupplier hasOtherWrites;
    private final NodeId self;
    /// Requests to remove this node that clients sent to it, and that were not refused.
    private int removalsPending;
    private boolean isStopping;
    private Consumer<Runnable> prepareToLeave = Runnable::run;
    private Runnable onStaying = () -> {
    };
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

    public boolean refusesWrites() {
        return isStopping || isLeaving();
    }

    /// @param prepare called on the loop when a client asks this node to leave. The node accepts
    ///                writes until this runs its argument
    /// @param refused run if the node then stays
    public void onLeaving(Consumer<Runnable> prepare, Runnable refused) {
        prepareToLeave = prepare;
        onStaying = refused;
    }

    /// Whether this command removes this node.
    public boolean isRequestedBy(Command command) {
        return command instanceof Command.Remove(var node) && node.equals(self);
    }

    public void leave(Command removal, Ack ack, long deadlineNanos,
            Consumer<? super Outcome> reply) {
        long timeoutNanos = deadlineNanos - loop.nanoTime();
        prepareToLeave.accept(() -> remove(removal, ack, loop.nanoTime() + timeoutNanos, reply));
    }

    private void remove(Command removal, Ack ack, long deadlineNanos,
            Consumer<? super Outcome> reply) {
        removalsPending++;
        awaitWritesAnswered(loop.nanoTime() + REPLIES_MAX.toNanos(), () -> {
            if (context.raft() == null) {
                reply.accept(context.notReady());
                return;
            }
            writes.add(removal, ack, deadlineNanos, outcome -> {
                // If the removal is refused, the node continues.
                if (!(outcome instanceof Outcome.Applied) && --removalsPending == 0)
                    onStaying.run();
                reply.accept(outcome);
            });
        });
    }

    /// Accepts no more writes, and runs `done` once the others are answered, or after `timeout`.
    public void stop(Duration timeout, Runnable done) {
        isStopping = true;
        awaitWritesAnswered(loop.nanoTime() + timeout.toNanos(), done);
    }

    private void awaitWritesAnswered(long deadlineNanos, Runnable done) {
        if (context.raft() != null && (writes.hasUnanswered() || hasOtherWrites.getAsBoolean())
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
