package org.bellwether.node.writes;

import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.contract.WriteCaller;
import org.bellwether.contract.request.RequestDescription;
import org.bellwether.fields.CommandCodec;
import org.bellwether.machine.Machine;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.context.Platform;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.RequestId;
import org.bellwether.node.requests.Write;
import org.bellwether.transport.Addressee;

/// Checks and encodes a write with very many keys or commands in the background. For a million keys,
/// that would hold the loop for longer than an election timeout.
public final class ManyPartWrites {
    private static final int LOOP_PARTS_MAX = 64 * 1024;

    private final Platform platform;
    private final NodeContext context;
    private final Machine machine;
    private final Writes writes;
    private int preparing;

    public ManyPartWrites(Platform platform, NodeContext context, Machine machine, Writes writes) {
        this.platform = platform;
        this.context = context;
        this.machine = machine;
        this.writes = writes;
    }

    /// Whether this class takes the write. Its caller then holds back later ones, which would overtake it.
    public boolean takes(Command command, Consumer<? super Outcome> reply) {
        return RequestDescription.partCount(command) > LOOP_PARTS_MAX
                && reply instanceof WriteCaller caller && caller.holdLaterWrites();
    }

    public void add(Command command, Ack ack, long deadlineNanos, Consumer<? super Outcome> reply) {
        var limits = context.writeLimits();
        boolean isForwarded = !Objects.requireNonNull(context.raft()).leads();
        preparing++;
        platform.urgent().execute(() -> {
            try {
                var refusal = Write.refusalOf(command, ack, limits, machine.calls());
                if (refusal != null) {
                    end(reply, () -> reply.accept(new Outcome.Refused(refusal)));
                    return;
                }
                var write = isForwarded
                        ? Write.undecoded(CommandCodec.encode(command))
                        : new Write(command, machine.calls());
                end(reply,
                        () -> writes.add(new PendingWrite(RequestId.Local.WRITE, write, ack,
                                Addressee.Unsent.UNSENT,
                                deadlineNanos, reply)));
            } catch (RuntimeException failed) {
                end(reply, () -> reply.accept(new Outcome.Refused(Write.notACommand(failed))));
            }
        });
    }

    private void end(Consumer<? super Outcome> reply, Runnable next) {
        platform.loop().execute(() -> {
            preparing--;
            if (context.raft() == null) {
                reply.accept(context.notReady());
            } else {
                next.run();
            }
        });
    }

    public boolean isBusy() {
        return preparing > 0;
    }
}
