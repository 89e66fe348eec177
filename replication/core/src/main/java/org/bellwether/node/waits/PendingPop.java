package org.bellwether.node.waits;

import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.api.WaitingCall;
import org.bellwether.node.requests.RequestId;
import org.bellwether.transport.WaitPlace;
import org.bellwether.transport.WaitRequest;
import org.jspecify.annotations.Nullable;

/// A call of a client of this node that takes elements. [WaitingPops] changes its state.
final class PendingPop extends PendingWait {
    private final WaitingPops owner;
    /// In which the call has entered the leader's queues; null if it is in none.
    @Nullable
    SessionToLeader session;
    /// Null until a leader has given one.
    @Nullable
    WaitPlace place;
    /// Whether the leader has not replied to the [WaitRequest.Enter] yet.
    boolean isEntering;
    /// Set while the leader may be performing the call. Only then can its outcome be unknown.
    RequestId.@Nullable BlockedPop acceptance;
    /// Whether the call was tried on a state with all writes that were acknowledged before it began.
    boolean isChecked;
    /// Whether it has found nothing then.
    boolean foundNothing;
    /// Whether the caller has ended the wait.
    boolean isEnding;

    PendingPop(WaitingPops owner, WaitRegistry registry, WaitingCall call,
            Consumer<? super Outcome> reply) {
        super(registry, call, reply);
        this.owner = owner;
    }

    @Override
    public void end() {
        if (isAnswered() || isEnding) return;
        isEnding = true;
        owner.end(this);
    }

    @Override
    public boolean isBlocked() {
        return !isAnswered()
                && (place != null && isChecked || !hasAccepted() && !owner.hasLeader());
    }

    @Override
    boolean mayReplyEmpty() {
        return !hasAccepted() && isChecked && (foundNothing || !owner.hasSupply(call));
    }

    @Override
    boolean hasAccepted() {
        return acceptance != null;
    }

    @Override
    void onAnswered() {
        owner.remove(this);
    }
}
