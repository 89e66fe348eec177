package org.bellwether.node.redelivery;

import java.util.function.ToIntFunction;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.fields.PopId;
import org.bellwether.machine.call.KeepingPop;
import org.bellwether.request.PopTracker.TrackedPop;
import org.bellwether.request.QueueRole;
import org.jspecify.annotations.Nullable;

/// One pop of a client of this node, from its start until it is confirmed or given up.
public final class PopDelivery implements TrackedPop {
    /// The confirmation of small members takes far longer than their size says.
    private static final int MEMBER_COST_FACTOR = 16;

    final PopId id;
    final Recipient recipient;
    private final Redelivery owner;
    /// By [FailureWatch#nowNanos].
    long sentNanos;
    private int bytes;
    private boolean mayHaveMembers = true;

    PopDelivery(Redelivery owner, Recipient recipient, PopId id) {
        this.owner = owner;
        this.recipient = recipient;
        this.id = id;
    }

    @Override
    public StoreCall keeping(StoreCall pop) {
        mayHaveMembers = QueueRole.of(pop.signature().redisName()) != QueueRole.LIST_POP;
        return KeepingPop.of(pop, id);
    }

    @Override
    public PopId id() {
        return id;
    }

    @Override
    public boolean answered(@Nullable Outcome outcome, ToIntFunction<Bytes> keptBytes) {
        bytes = outcome instanceof Outcome.Applied(Result.Output(var output), var _)
                ? keptBytes.applyAsInt(output)
                : 0;
        if (bytes == 0) abandon();
        return bytes > 0;
    }

    /// Returns the share of a batch that the confirmation takes.
    long batchBytes() {
        return mayHaveMembers ? (long) MEMBER_COST_FACTOR * bytes : bytes;
    }

    @Override
    public void sent() {
        owner.sent(this);
    }

    @Override
    public void abandon() {
        owner.forget(this);
    }
}
