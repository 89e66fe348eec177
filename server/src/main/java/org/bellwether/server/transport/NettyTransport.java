package org.bellwether.server.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoEventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.frontend.connections.FatalErrors;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.tls.TlsContexts.LinkFit;
import org.bellwether.frontend.tls.TlsDetector;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects nodes over TCP. All of it, including the sockets, runs on the node's event loop.
///
/// Each node dials every peer and sends only on that connection. It receives only on the
/// connections that it accepted. So two nodes never have to agree on which of two connections to
/// keep.
///
/// In a secure cluster both sides of a link show a certificate with their ID. When the security
/// settings change, links move to new connections one at a time, unnoticed by the node. Under older
/// rules, they close and are dialed again.
public final class NettyTransport implements Transport {
    /// Limit for each side of the handshake.
    private static final Duration HANDSHAKE_MAX = Duration.ofSeconds(5);

    private static final long LINK_CHECK_MILLIS = 200;
    /// Without links, frequent checks would only wake an idle node.
    private static final long IDLE_CHECK_MILLIS = 1000;
    private static final byte[] PLAIN_REFUSED = HandshakeReply.refused(HandshakeReply.NEEDS_TLS)
            .encode();

    private static final Logger log = LoggerFactory.getLogger(NettyTransport.class);

    private final EventLoops loops;
    private final ChannelFactory<Channel> sockets;
    private final IoEventLoop loop;
    private final PeerSettings settings;
    private final ConnectionWarnings warnings;
    private final Duration handshakeMax;
    private final ChannelGroup channels;
    private final CompletableFuture<Void> closing = new CompletableFuture<>();
    private volatile @Nullable Channel listening;
    private volatile @Nullable Address bound;

    // The following fields are used only on the event loop.
    private @Nullable Receiver receiver;
    private boolean closed;
    private Consumer<Claim> onClaim = _ -> {};
    private final Map<NodeId, OutgoingLink> outgoing = new LinkedHashMap<>();
    /// Links to nodes outside the membership. Each is kept while that node has a link to this one.
    private final Set<NodeId> unlistedNodes = new HashSet<>();
    /// Addresses that nodes have reported and that differ from the membership, because they were
    /// started at other addresses.
    private final Map<NodeId, Address> newAddresses = new HashMap<>();
    private final IncomingLinks incoming = new IncomingLinks(this);
    private final DuplicateWatch duplicates;
    private final ReturnedNodes returnedNodes;
    private final List<OutgoingLink> unflushed = new ArrayList<>();

    /// @param loop the node's event loop, one of `loops`
    public NettyTransport(EventLoops loops, IoEventLoop loop, PeerSettings settings) {
        this(loops, loops.clientChannels(), loop, settings, log::warn, HANDSHAKE_MAX);
    }

    /// @param sockets creates the sockets for outgoing links
    NettyTransport(EventLoops loops, ChannelFactory<Channel> sockets, IoEventLoop loop,
            PeerSettings settings, Consumer<String> warn, Duration handshakeMax) {
        this.loops = loops;
        this.sockets = sockets;
        this.loop = loop;
        this.settings = settings;
        this.handshakeMax = handshakeMax;
        this.warnings = new ConnectionWarnings(warn);
        this.duplicates = new DuplicateWatch(this);
        this.returnedNodes = new ReturnedNodes(settings.limits().membersMax());
        this.channels = new DefaultChannelGroup(loop, true);
    }

    /// Opens the port. Called once, off the loop, before [#start]. Connections wait until the node
    /// knows its peers.
    ///
    /// @return the address with the real port, if port 0 was given
    /// @throws IOException if the port cannot be opened; the message names it
    public Address bind() throws IOException {
        var address = settings.listen();
        var socket = new InetSocketAddress(address.host(), address.port());
        if (socket.isUnresolved())
            throw new IOException("cannot listen for peers on " + address + ": no such host");
        var binding = new ServerBootstrap().group(loop).channelFactory(loops.serverChannels())
                .option(ChannelOption.SO_REUSEADDR, true).option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        track(accepted);
                        accepted.pipeline().addLast(new ClaimReader(onClaim));
                        TlsDetector.addToPeer(accepted, settings.tls(), PLAIN_REFUSED);
                        accepted.pipeline().addLast(new AcceptHandler(incoming));
                    }
                }).bind(socket).awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IOException("cannot listen for peers on " + address + ": "
                    + binding.cause().getMessage(), binding.cause());
        }
        listening = binding.channel();
        track(binding.channel());
        var real = new Address(address.host(),
                ((InetSocketAddress) binding.channel().localAddress()).getPort());
        bound = real;
        return real;
    }

    /// The address at which peers dial this node.
    Address address() {
        var advertised = settings.advertised();
        return advertised == null
                ? Objects.requireNonNull(bound, "dialing before bind")
                : advertised;
    }

    /// Whether this node is reached at the address, even if the membership lists another node
    /// there, whose address it took over.
    boolean isOwnAddress(Address address) {
        return address.equals(address());
    }

    /// Returns this member if the membership lists it at the address that this node has taken over; else null.
    @Nullable
    Member memberAtOwnAddress(NodeId node) {
        var link = outgoing.get(node);
        return link != null && isOwnAddress(link.peer().peer()) ? link.peer() : null;
    }

    public ReturnedNodes returnedNodes() {
        return returnedNodes;
    }

    /// Completed when every socket is closed, after [#close].
    public CompletableFuture<Void> closed() {
        return closing.copy();
    }

    @Override
    public void start(Receiver receiver) {
        if (listening == null) throw new IllegalStateException("start before bind");
        if (closed || this.receiver != null)
            throw new IllegalStateException("a transport can be started only once");
        this.receiver = receiver;
        duplicates.start();
        checkLinks();
    }

    /// Sets what learns of each [Claim], on the loop. Called before [#bind].
    public void onClaim(Consumer<Claim> listener) {
        onClaim = listener;
    }

    /// Tells the stranger at a member's address whose address it has.
    void claim(Member member, SocketAddress address) {
        var self = incoming.ownMember();
        if (closed || self == null) return;
        var claim = new Claim(settings.self().cluster(), member.name(), self.http());
        var connecting = new Bootstrap().group(loop).channelFactory(sockets)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Backoff.MAX.toMillis())
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        context.writeAndFlush(Unpooled.wrappedBuffer(claim.encode()))
                                .addListener(ChannelFutureListener.CLOSE);
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        FatalErrors.escalate(cause);
                        var _ = context.close();
                    }
                }).connect(address);
        if (!connecting.isDone() || connecting.isSuccess()) track(connecting.channel());
    }

    /// Closes the links that the security settings refuse, and renews one that is outdated.
    private void checkLinks() {
        if (closed) return;
        incoming.closeRefused();
        boolean hasRenewed = false;
        for (var link : outgoing.values()) {
            var fit = link.fit();
            if (link.isOverdue()) {
                link.disconnect();
            } else if (fit == LinkFit.REFUSED) {
                link.renew();
            } else if (fit == LinkFit.OUTDATED && !hasRenewed && link.mayRenew()) {
                hasRenewed = true;
                link.renew();
            }
        }
        boolean isAlone = outgoing.isEmpty() && incoming.isEmpty();
        var _ = loop.schedule(this::checkLinks, isAlone ? IDLE_CHECK_MILLIS : LINK_CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /// Whether both links with this peer are open, and have certificates of the newest authority.
    public boolean isSecurelyLinked(NodeId peer) {
        var link = outgoing.get(peer);
        return link != null && link.fit() == LinkFit.CURRENT && incoming.isCurrent(peer);
    }

    @Override
    public void connect(Collection<Member> members, Collection<NodeId> removed) {
        if (closed) return;
        var wanted = members.stream().filter(member -> !member.id().equals(settings.self().node()))
                .map(this::atCurrentAddress)
                .collect(Collectors.toMap(Member::id, member -> member));
        members.stream().filter(member -> member.id().equals(settings.self().node()))
                .forEach(incoming::setOwnMember);
        incoming.setMembers(wanted.keySet(), Set.copyOf(removed));
        unlistedNodes.removeAll(wanted.keySet());
        unlistedNodes.removeAll(removed);
        outgoing.values().removeIf(link -> {
            if (unlistedNodes.contains(link.peer().id())) return false;
            var member = wanted.get(link.peer().id());
            if (member != null && member.peer().equals(link.peer().peer())) return false;
            link.close();
            return true;
        });
        for (var member : members) {
            var there = wanted.get(member.id());
            if (there == null) continue;
            var link = outgoing.get(member.id());
            if (link == null)
                dial(there);
            else
                link.update(there);
        }
        newAddresses.keySet().retainAll(outgoing.keySet());
        if (listening != null) listening.config().setAutoRead(true);
    }

    private void dial(Member member) {
        var link = new OutgoingLink(this, member);
        outgoing.put(member.id(), link);
        link.dialNow();
    }

    private Member atCurrentAddress(Member member) {
        var address = newAddresses.get(member.id());
        if (address == null) return member;
        if (address.equals(member.peer())) newAddresses.remove(member.id());
        return member.at(address, member.http(), member.resp());
    }

    /// Called when a member has dialed this node and reported its address.
    void updateAddress(NodeId peer, Address address) {
        var link = outgoing.get(peer);
        if (closed || link == null || link.peer().peer().equals(address)) return;
        newAddresses.put(peer, address);
        link.close();
        dial(atCurrentAddress(link.peer()));
    }

    /// Dials a node that has dialed this one and is not a member here. It may have joined later
    /// than this node knows, and may even lead.
    void dialBack(NodeId guest, Address address) {
        var link = outgoing.get(guest);
        if (closed || link != null && link.peer().peer().equals(address)) return;
        // The old link may not have noticed yet that the node is gone.
        if (link != null) link.close();
        unlistedNodes.add(guest);
        dial(new Member(guest, guest.toString(), false, address, address));
    }

    @Override
    public boolean isLinked(NodeId to) {
        var link = outgoing.get(to);
        return link != null && link.isUp();
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        var link = outgoing.get(to);
        if (link != null && link.send(message)) unflushed.add(link);
    }

    @Override
    public long bytesWaiting(NodeId to) {
        var link = outgoing.get(to);
        return link == null ? 0 : link.bytesWaiting();
    }

    @Override
    public void flush() {
        for (var link : unflushed)
            link.flush();
        unflushed.clear();
    }

    @Override
    public void reconnect(NodeId peer) {
        var link = outgoing.get(peer);
        if (link != null && link.isUp()) link.disconnect();
        incoming.close(peer);
    }

    /// The receiver gets no more events. The sockets are closed when [#closed] completes.
    @Override
    public void close() {
        if (closed) return;
        closed = true;
        for (var link : outgoing.values())
            link.close();
        outgoing.clear();
        unflushed.clear();
        channels.close().addListener(_ -> closing.complete(null));
    }

    EventLoops loops() {
        return loops;
    }

    ChannelFactory<Channel> sockets() {
        return sockets;
    }

    IoEventLoop loop() {
        return loop;
    }

    PeerSettings settings() {
        return settings;
    }

    DuplicateWatch duplicates() {
        return duplicates;
    }

    boolean isClosed() {
        return closed;
    }

    Duration handshakeMax() {
        return handshakeMax;
    }

    void warn(String line) {
        if (!closed) warnings.warn(line);
    }

    void warn(String kind, String line) {
        if (!closed) warnings.warn(kind, line);
    }

    /// Closes the channel together with the transport.
    void track(Channel channel) {
        channels.add(channel);
    }

    // Events from the links.

    void received(NodeId from, PeerMessage message) {
        if (!closed && receiver != null) receiver.received(from, message);
    }

    void connected(NodeId peer) {
        if (closed || receiver == null) return;
        receiver.connected(peer);
        // The peer is running, so dial it at once. After its restart this is the fastest way to
        // reconnect.
        var link = outgoing.get(peer);
        if (link != null) link.dialNow();
    }

    void disconnected(NodeId peer) {
        if (unlistedNodes.remove(peer)) {
            var link = outgoing.remove(peer);
            if (link != null) link.close();
        }
        if (!closed && receiver != null) receiver.disconnected(peer);
    }

    void expelled(NodeId by) {
        if (!closed && receiver != null) receiver.removedFromCluster(by);
    }

    void replacedBy(ClusterId successor) {
        if (!closed && receiver != null) receiver.clusterReplaced(successor);
    }

    void duplicateFound(String where) {
        if (!closed && receiver != null) receiver.duplicateFound(where);
    }

    void opened(NodeId peer) {
        if (!closed && receiver != null) receiver.outgoingOpened(peer);
    }

    void undelivered(NodeId peer) {
        if (!closed && receiver != null) receiver.outgoingClosed(peer);
    }
}
