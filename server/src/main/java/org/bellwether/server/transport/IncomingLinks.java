package org.bellwether.server.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.Address;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.frontend.connections.FatalErrors;
import org.bellwether.frontend.tls.SealingKey;
import org.bellwether.frontend.tls.TlsContexts.LinkFit;
import org.bellwether.raft.Lineage;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// The links that peers have dialed to this node: at most one per peer, the newest.
///
/// A peer dials again only when its old connection is gone, even if this node has not noticed that
/// yet. So a newer link replaces the older one, without an event about the peer.
///
/// A *renewal* is the exception: its connection takes over after the last message of the old one,
/// so that none is lost or overtaken. If the old one breaks before that, both close.
final class IncomingLinks {
    /// Limit for connections in the handshake.
    private static final int HANDSHAKES_MAX = 64;
    /// A leader and its followers hear from each other ten times as often.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(1);

    private final NettyTransport owner;
    private final Map<NodeId, Reader> links = new LinkedHashMap<>();
    private Set<NodeId> members = Set.of();
    private Set<NodeId> removed = Set.of();
    private final Set<NodeId> reportedFormerMembers = new HashSet<>();
    private @Nullable Member ownMember;
    private int handshakes;

    IncomingLinks(NettyTransport owner) {
        this.owner = owner;
    }

    void setOwnMember(Member member) {
        ownMember = member;
    }

    /// Returns null until the membership lists this node.
    @Nullable
    Member ownMember() {
        return ownMember;
    }

    void setMembers(Set<NodeId> members, Set<NodeId> removed) {
        var before = this.members;
        this.members = members;
        this.removed = removed;
        reportedFormerMembers.retainAll(members);
        for (var peer : List.copyOf(links.keySet())) {
            boolean hasLeft = !members.contains(peer) && before.contains(peer);
            if (hasLeft || removed.contains(peer)) close(peer);
        }
    }

    void close(NodeId peer) {
        var link = links.get(peer);
        if (link == null) return;
        link.isClosing = true;
        link.cancelRenewal();
        var _ = link.channel.close();
    }

    LinkSecurity securityOf(Channel accepted) {
        return new LinkSecurity(owner.settings().tls(), accepted);
    }

    SealingKey sealingKey() {
        return owner.settings().tls().sealingKey();
    }

    /// Closes the links that the security settings do not allow any more.
    void closeRefused() {
        for (var link : links.values())
            if (link.security.isOverdue()) {
                var _ = link.channel.close();
            }
    }

    boolean isEmpty() {
        return links.isEmpty();
    }

    boolean isCurrent(NodeId peer) {
        var link = links.get(peer);
        return link != null && link.security.fit() == LinkFit.CURRENT;
    }

    Duration handshakeMax() {
        return owner.handshakeMax();
    }

    /// @return false if too many handshakes are running
    boolean beginHandshake() {
        if (handshakes >= HANDSHAKES_MAX) return false;
        handshakes++;
        return true;
    }

    void endHandshake() {
        handshakes--;
    }

    /// Returns why the dialing node is refused, or null if it is accepted.
    @Nullable
    String refusalOf(Hello hello) {
        var self = owner.settings().self();
        if (!hello.cluster().equals(self.cluster())) {
            return HandshakeReply.OTHER_CLUSTER + hello.cluster()
                    + "; this node belongs to cluster "
                    + self.cluster();
        }
        if (hello.format() != Hello.FORMAT && !hello.isRenewal()) {
            return "format version " + hello.format() + "; this node reads version " + Hello.FORMAT;
        }
        if (hello.from().equals(self.node())) return owner.duplicates().refusalOf(hello);
        if (!hello.expectedNode().equals(self.node()))
            return "this is node " + self.node() + ", not node " + hello.expectedNode();
        if (removed.contains(hello.from()))
            return "node " + hello.from() + " was removed from the cluster";
        // Nodes outside the membership are accepted, because the membership may be old, and the
        // current leader may have joined since.
        if (!members.contains(hello.from())
                && links.size() >= owner.settings().limits().membersMax())
            return "too many links from nodes that are not members";
        var older = links.get(hello.from());
        if (hello.isRenewal() && (older == null || older.renewal != null))
            return "there is no link to renew";
        // A node that was moved has closed its old link, unless its machine died.
        return older != null && !older.returnAddress.equals(hello.returnAddress())
                && System.nanoTime() - older.heardNanos < SILENCE_MAX.toNanos()
                        ? DuplicateWatch.refusalOf(hello.from(), older.returnAddress)
                        : null;
    }

    /// Logs a refusal, and returns the reply to it.
    ///
    /// @param reason from [#refusalOf]
    HandshakeReply refuse(Hello hello, Channel channel, String reason) {
        var self = owner.settings().self();
        if (Lineage.succeeds(self.cluster(), hello.cluster())) {
            var warning = owner.returnedNodes().add(hello, System.nanoTime());
            owner.warn(warning, warning);
            return HandshakeReply.replacedBy(self.cluster());
        }
        if (reason.equals(DuplicateWatch.SAME_PROCESS)) return HandshakeReply.refused(reason);
        boolean isOurs = hello.cluster().equals(self.cluster());
        if (isOurs && removed.contains(hello.from())) {
            var reply = HandshakeReply.removed();
            logRefusal(channel, String.valueOf(reply.refusal()));
            return reply;
        }
        var former = isOurs ? owner.memberAtOwnAddress(hello.expectedNode()) : null;
        if (former == null) {
            logRefusal(channel, reason);
            return HandshakeReply.refused(reason);
        }
        if (isPredecessor(former)) return HandshakeReply.refused("a new node is replacing it");
        // By ID, because the new node may have taken the name too.
        var advice = "%s had the address %s, which a new node has taken; run `bell remove %s`"
                .formatted(former.name(), former.peer(), former.id());
        // All other nodes dial it twice a second.
        if (reportedFormerMembers.add(former.id())) owner.warn(advice);
        return HandshakeReply.refused(advice);
    }

    /// Whether the leader removes this member by itself. Until this node's log has its own join, only
    /// the names show that.
    private boolean isPredecessor(Member former) {
        var own = ownMember;
        return own != null
                && (former.id().equals(own.replaces()) || former.name().equals(own.name())
                        || former.name().startsWith(own.name() + "-old"));
    }

    void logRefusal(Channel channel, String reason) {
        var from = channel.remoteAddress();
        var host = from instanceof InetSocketAddress inet ? inet.getAddress() : from;
        owner.warn(host + ": " + reason, "Refused a peer link from " + from + ": " + reason);
    }

    void accepted(Hello hello, ChannelHandlerContext handshake, LinkSecurity security) {
        var peer = hello.from();
        var channel = handshake.channel();
        // Runs later, so that the event does not arrive while the node handles another.
        var reader = new Reader(peer, channel, hello.returnAddress(), security);
        channel.closeFuture().addListener(_ -> owner.loop().execute(() -> closed(reader)));
        channel.pipeline().addLast(new FrameDecoder(owner.settings().limits().frameBytesMax(),
                sealingKey()), reader);
        channel.pipeline().remove(handshake.handler());
        if (hello.isRenewal()) {
            Objects.requireNonNull(links.get(peer)).awaitEnd(reader);
            return;
        }
        var older = links.put(peer, reader);
        if (older != null) {
            var _ = older.channel.close();
        }
        if (members.contains(peer)) {
            owner.updateAddress(peer, hello.returnAddress());
        } else {
            owner.dialBack(peer, hello.returnAddress());
        }
        owner.connected(peer);
    }

    private void closed(Reader link) {
        link.cancelRenewal();
        if (links.remove(link.peer, link)) owner.disconnected(link.peer);
    }

    /// Passes on the messages of one link.
    private final class Reader extends ChannelInboundHandlerAdapter {
        private final NodeId peer;
        private final Channel channel;
        private final Address returnAddress;
        private final LinkSecurity security;
        private long heardNanos = System.nanoTime();
        /// Frames that were read before the close must not overtake a message that the node has dropped.
        private boolean isClosing;
        /// The connection that takes over from this one.
        private @Nullable Reader renewal;
        /// The messages that arrived before this connection took over. It stops reading at the first.
        private final List<PeerMessage> early = new ArrayList<>(0);

        Reader(NodeId peer, Channel channel, Address returnAddress, LinkSecurity security) {
            this.security = security;
            this.peer = peer;
            this.channel = channel;
            this.returnAddress = returnAddress;
        }

        void awaitEnd(Reader next) {
            renewal = next;
            var _ = owner.loop().schedule(() -> {
                if (next.equals(renewal)) cancelRenewal();
            }, handshakeMax().toNanos(), TimeUnit.NANOSECONDS);
        }

        void cancelRenewal() {
            if (renewal != null) {
                var _ = renewal.channel.close();
            }
            renewal = null;
        }

        private void handOver() {
            var next = renewal;
            renewal = null;
            var _ = channel.close();
            if (next == null || !next.channel.isActive()) return;
            links.put(peer, next);
            next.early.forEach(next::deliver);
            next.early.clear();
            next.channel.config().setAutoRead(true);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var current = links.get(peer);
            if (current != null && equals(current.renewal)) {
                early.add((PeerMessage) message);
                channel.config().setAutoRead(false);
                return;
            }
            // Messages from a link that was replaced are too late.
            if (!equals(current)) return;
            heardNanos = System.nanoTime();
            if (message instanceof PeerMessage.LinkRenewed) {
                handOver();
            } else {
                deliver((PeerMessage) message);
            }
        }

        private void deliver(PeerMessage message) {
            if (!isClosing) owner.received(peer, message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            FatalErrors.escalate(cause);
            var root = LogSanitizer.unwrap(cause);
            if (!(root instanceof IOException))
                owner.warn("Link from node " + peer + " is closed: " + LogSanitizer.describe(root));
            var _ = context.close();
        }
    }
}
