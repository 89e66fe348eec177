package org.bellwether.resp.connection;

import io.netty.channel.ChannelFuture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.StoreCall;
import org.bellwether.machine.call.KeepingPop;
import org.bellwether.node.redelivery.PopDelivery;
import org.bellwether.node.redelivery.Recipient;
import org.bellwether.node.redelivery.Redelivery;
import org.bellwether.request.RequestPart;
import org.jspecify.annotations.Nullable;

/// Tells [Redelivery] what becomes of the replies to one connection's pops.
final class ConnectionPops {
    private static final Outcome STOPPING = new Outcome.Overloaded(Outcome.Busy.NOT_READY,
            "the node is stopping");

    private final RespPortState server;
    private final RespConnection connection;
    /// The pops whose replies are not written yet.
    private final Map<RespRequest, PopDelivery> running = new HashMap<>();
    /// The pops whose replies are in the connection's buffer.
    private final List<PopDelivery> written = new ArrayList<>(0);
    /// Null until the first pop with redelivery.
    private @Nullable Recipient recipient;
    private boolean isClientGone;
    private boolean hasDroppedRequest;

    ConnectionPops(RespPortState server, RespConnection connection) {
        this.server = server;
        this.connection = connection;
    }

    /// Whether the client has popped with redelivery.
    boolean isWorker() {
        return recipient != null;
    }

    void onRequest(RespRequest request) {
        if (recipient != null && KeepingPop.isPop(request.name()))
            recipient.onNextPop(!running.isEmpty() || hasWritten());
    }

    /// Returns the call that the store gets for a request; null if this has answered the request.
    @Nullable
    StoreCall begin(RespRequest request, StoreCall call) {
        var redelivery = server.node().redelivery();
        if (redelivery == null || request.isMute() || !redelivery.covers(call)) return call;
        if (server.dismissal().dismissesWorkers()) {
            connection.retire();
            connection.endSilently();
            request.accept(STOPPING);
            return null;
        }
        if (recipient == null) recipient = redelivery.newRecipient();
        var delivery = recipient.begin();
        if (delivery == null) {
            request.accept(Redelivery.FULL);
            return null;
        }
        running.put(request, delivery);
        return delivery.keeping(call);
    }

    /// Like [#begin(RespRequest, StoreCall)], for any command.
    Command.@Nullable Plain begin(RespRequest request, Command.Plain command) {
        if (!KeepingPop.isPop(request.name())) return command;
        var part = RequestPart.of(command);
        var call = begin(request, Objects.requireNonNull(part.call()));
        if (call == null) return null;
        var pop = new Command.DefinedCall(call);
        return part.database() == 0 ? pop : new Command.InDatabase(part.database(), pop);
    }

    /// Called before each reply is written.
    ///
    /// @param isSilent whether the connection drops its replies
    /// @return whether it must drop this one, because the elements in it return to their list
    boolean withholds(RespRequest request, boolean isSilent) {
        var delivery = running.isEmpty() ? null : running.remove(request);
        if (delivery == null || !delivery.answered(request.outcome())) return false;
        if (isSilent || isClientGone) {
            delivery.abandon();
            return true;
        }
        written.add(delivery);
        return false;
    }

    /// See [Redelivery#onRequestDropped].
    void onRequestDropped() {
        var redelivery = server.node().redelivery();
        if (redelivery != null && !hasDroppedRequest) redelivery.onRequestDropped();
        hasDroppedRequest = true;
    }

    boolean hasWritten() {
        return !written.isEmpty();
    }

    /// Called when the buffer goes to the socket.
    void onSending(ChannelFuture write) {
        if (written.isEmpty()) return;
        var sending = List.copyOf(written);
        written.clear();
        connection.socket().whenDone(write, () -> sending
                .forEach(write.isSuccess() ? PopDelivery::sent : PopDelivery::abandon));
    }

    /// A client that has closed its sending side looks the same as one that has died.
    void onClientGone() {
        isClientGone = true;
        if (recipient != null) recipient.close();
    }

    void onClosed() {
        onClientGone();
        running.values().forEach(PopDelivery::abandon);
        running.clear();
        written.forEach(PopDelivery::abandon);
        written.clear();
    }
}
