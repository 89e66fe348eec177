package org.bellwether.node.redelivery;

import java.util.function.ToIntFunction;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.fields.PopId;
import org.bellwether.machine.call.KeepingPop;
import org.bellwether.machine.call.QueueRole;
import org.jspecify.annotations.Nullable;

/// One pop of a client of this node, from its start until it is confirmed or given up. The front end
/// calls [#sent] or [#abandon] for each. Used on the loop only.
public final class PopDelivery {
    /// The longest reply without an element is `$-1` and a line break.
    private static final int EMPTY_REPLY_BYTES_MAX = 5;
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

    /// Returns the call to give to the store in place of the client's.
    public StoreCall keeping(StoreCall pop) {
        mayHaveMembers = QueueRole.of(pop.signature().redisName()) != QueueRole.LIST_POP;
        return KeepingPop.of(pop, id);
    }

    public PopId id() {
        return id;
    }

    /// Returns the size of the reply to a pop command; 0 if it has no elements.
    public static int bytesOfPop(Bytes reply) {
        return reply.length() > EMPTY_REPLY_BYTES_MAX ? reply.length() : 0;
    }

    /// Takes the outcome of the write, and [abandons][#abandon] a pop without elements.
    ///
    /// @param outcome   null if the front end has answered by itself
    /// @param keptBytes finds the size of the elements in the write's output
    /// @return whether there are elements to send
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

    /// The socket has taken the whole reply, and the client had not closed it before.
    public void sent() {
        owner.sent(this);
    }

    /// The client gets no elements. Popped elements return, even if the pop commits later.
    public void abandon() {
        owner.forget(this);
    }
}
