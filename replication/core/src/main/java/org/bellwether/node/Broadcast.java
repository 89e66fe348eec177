package org.bellwether.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.api.Messages;
import org.bellwether.api.NodeId;
import org.bellwether.api.NodeLinks;
import org.bellwether.machine.Machine;
import org.bellwether.node.context.NodeContext;
import org.bellwether.request.RulesVersion;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;

/// Sends messages that clients publish on this node to all other nodes, and delivers those of all
/// nodes to the listeners here. It also carries the notices of front ends.
final class Broadcast implements NodeLinks {
    private final NodeId self;
    private final Limits limits;
    private final NodeContext context;
    private final Transport transport;
    private final Machine machine;
    private final List<Messages.Listener> listeners = new ArrayList<>();
    private BiConsumer<NodeId, byte[]> noticeListener = (_, _) -> {
    };

    Broadcast(NodeId self, Limits limits, NodeContext context, Transport transport,
            Machine machine) {
        this.transport = transport;
        this.machine = machine;
        this.self = self;
        this.limits = limits;
        this.context = context;
    }

    void addListener(Messages.Listener listener) {
        listeners.add(listener);
    }

    void publish(Bytes channel, Bytes message) {
        int bytes = channel.length() + message.length();
        if (bytes > context.writeLimits().messageBytesMax()) {
            throw new IllegalArgumentException("a message of " + bytes
                    + " bytes, its channel included, is over the limit of "
                    + context.writeLimits().messageBytesMax());
        }
        deliver(channel, message);
        var core = context.core();
        if (core == null) return;
        var published = new PeerMessage.Published(channel.array(), message.array());
        for (var member : core.membership().members()) {
            if (!member.id().equals(self)) context.send(member.id(), published);
        }
    }

    void received(PeerMessage.Published published) {
        deliver(Bytes.wrap(published.channel()), Bytes.wrap(published.message()));
    }

    void deliver(Bytes channel, Bytes message) {
        for (var listener : listeners)
            listener.published(channel, message);
    }

    @Override
    public List<NodeId> peers() {
        var core = context.core();
        if (core == null || machine.version() < RulesVersion.V5) return List.of();
        return core.membership().members().stream().map(Member::id)
                .filter(id -> !id.equals(self) && transport.isLinked(id)).toList();
    }

    @Override
    public boolean send(NodeId to, byte[] notice) {
        // The half on top keeps room for notices on a link that published messages fill.
        boolean fits = notice.length <= NOTICE_BYTES_MAX
                && transport.bytesWaiting(to) + notice.length <= limits.peerMessagesBytesMax() * 3L
                        / 2;
        if (!fits || context.core() == null || !transport.isLinked(to)) return false;
        context.send(to, new PeerMessage.Notice(notice));
        return true;
    }

    @Override
    public void listen(BiConsumer<NodeId, byte[]> listener) {
        noticeListener = listener;
    }

    void received(NodeId from, PeerMessage.Notice notice) {
        noticeListener.accept(from, notice.content());
    }

    /// IDs are ordered by their time of joining, and a membership lists former members too.
    @Override
    public int nodeNumber() {
        var core = context.core();
        if (core == null) return 0;
        return (int) Stream.concat(core.membership().members().stream().map(Member::id),
                core.membership().removed().stream()).filter(id -> id.compareTo(self) < 0).count();
    }
}
