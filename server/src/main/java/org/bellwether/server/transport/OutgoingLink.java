package org.bellwether.server.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.Member;
import org.bellwether.frontend.tls.TlsContexts.LinkFit;
import org.bellwether.transport.Frame;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The link on which this node sends to one peer. It redials with back-off until it is closed. It
/// does not dial an address that this node itself has taken over, until the peer reports a new one.
///
/// ```
/// WAITING → DIALING      the back-off is over, or the peer has just dialed this node
/// DIALING → UP           the peer accepted the link
/// DIALING → WAITING      no answer, or a refusal
/// UP → UP                a connection with the present security settings has taken over
/// UP → CLOSING           a limit was exceeded, a message was dropped, or the link cannot be renewed
/// UP, CLOSING → WAITING  the connection closed; the last messages may be lost
/// any → CLOSED           the link is not needed any more
/// ```
final class OutgoingLink {
    private static final Logger log = LoggerFactory.getLogger(OutgoingLink.class);
    private static final Duration CONNECT_MAX = Duration.ofSeconds(2);
    /// Closes the connection after this time without an acknowledgement. After an outage the system
    /// would wait about as long as the outage lasted before it sends again.
    private static final Duration UNACKNOWLEDGED_MAX = Duration.ofSeconds(5);
    /// A connection must last this long to reset the back-off.
    private static final Duration STABLE_AFTER = Duration.ofSeconds(1);

    /// An outdated link is renewed after [#STABLE_AFTER], and twice as late each time, up to this many
    /// times: the peer may need long to learn the new settings.
    private static final int RENEWAL_DOUBLINGS_MAX = 6;

    /// A node is a member before its process has opened the port.
    private static final Duration JOIN_MAX = Duration.ofMinutes(1);
    private static final int LAST_ERRORS_MAX = 4;
    /// Netty puts the system call and the number of the error before the reason, and the address after it.
    private static final Pattern NETTY_DETAILS = Pattern
            .compile("^.*\\(\\.\\.\\) failed[^:]*: |: \\S*/\\S+$");

    private enum State {
        WAITING, DIALING, UP, CLOSING, CLOSED
    }

    private final NettyTransport owner;
    private Member peer;
    private final Backoff backoff;
    private final PeerResolver resolver;

    private State state = State.WAITING;
    private @Nullable Channel channel;
    /// The second connection of a renewal: the new one until the peer accepts it, and then the old
    /// one until the peer has read it to its end.
    private @Nullable Channel spare;
    private @Nullable SendBuffer sendBuffer;
    private @Nullable Future<?> timer;
    private @Nullable LinkSecurity security;
    /// For [SealedFrames]; empty if the peer has offered none for this connection.
    private Bytes peerKey = Bytes.EMPTY;
    /// Whether the last attempt failed in the handshake of TLS. While TLS is optional, the peer may
    /// need a plain link to learn the security settings.
    private boolean hasTlsFailed;
    private int renewals;
    private long renewedNanos;
    private final long createdNanos = System.nanoTime();
    private boolean wasEverUp;
    private long upSinceNanos;
    private boolean needsFlush;
    /// Published messages that were dropped since the buffer last had space.
    private long dropped;
    /// The last logged reasons, so that a peer that is down causes a line in the log for each
    /// reason, not for each attempt. Each of its addresses may have another.
    private final SequencedSet<String> lastErrors = new LinkedHashSet<>();

    OutgoingLink(NettyTransport owner, Member peer) {
        this.owner = owner;
        this.peer = peer;
        this.backoff = new Backoff(owner.settings().random());
        this.resolver = new PeerResolver(() -> PeerResolver.lookUp(peer.peer().host()),
                owner.loop());
    }

    /// Takes over the name from the membership. The ID and the peer address must be the same.
    void update(Member listed) {
        peer = listed;
    }

    Member peer() {
        return peer;
    }

    boolean isUp() {
        return state == State.UP;
    }

    /// Whether the link is needed, and not up.
    boolean isDialing() {
        return state == State.DIALING || state == State.WAITING;
    }

    /// Ends the back-off.
    void dialNow() {
        if (state != State.WAITING || owner.isOwnAddress(peer.peer())) return;
        if (timer != null) timer.cancel(false);
        timer = null;
        state = State.DIALING;
        Address address = peer.peer();
        try {
            connect(new InetSocketAddress(InetAddress.ofLiteral(address.host()), address.port()));
        } catch (IllegalArgumentException isHostName) {
            var _ = resolver.next().thenAccept(this::onResolved);
        }
    }

    private void onResolved(PeerResolver.DialTarget target) {
        if (target.address() == null) {
            onDialFailed("no such host");
            return;
        }
        if (!target.isResolved())
            reportUnreachable("no such host, so its last working address is used");
        connect(new InetSocketAddress(target.address(), peer.peer().port()));
    }

    private void connect(InetSocketAddress address) {
        if (state == State.DIALING) channel = open(address);
    }

    /// Returns null if the attempt has failed at once.
    private @Nullable Channel open(SocketAddress address) {
        var bootstrap = new Bootstrap().group(owner.loop())
                .channelFactory(owner.sockets()).option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_MAX.toMillis())
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel made) {
                        addTls(made);
                        made.pipeline().addLast(new DialHandler(OutgoingLink.this, owner));
                    }
                });
        var userTimeout = owner.loops().userTimeout();
        if (userTimeout != null) bootstrap.option(userTimeout, (int) UNACKNOWLEDGED_MAX.toMillis());
        var connecting = bootstrap.connect(address);
        if (connecting.isDone() && !connecting.isSuccess()) {
            // No socket was created, so no close event will follow.
            onDialFailed(reasonOf(connecting.cause()));
            return null;
        }
        var dialed = connecting.channel();
        owner.track(dialed);
        connecting.addListener(done -> {
            if (!done.isSuccess()) reportUnreachable(reasonOf(done.cause()));
        });
        // Runs later, because the close may happen within a send, while the node handles an
        // event.
        dialed.closeFuture().addListener(_ -> owner.loop().execute(() -> onClosed(dialed)));
        return dialed;
    }

    private void addTls(Channel made) {
        var tls = owner.settings().tls().current();
        boolean staysPlain = tls == null || hasTlsFailed && !tls.isRequired() && !isUp();
        hasTlsFailed = false;
        if (tls != null && !staysPlain)
            made.pipeline().addLast(tls.dial().newHandler(made.alloc()));
    }

    /// The peer has accepted the connection, but not TLS.
    void onTlsFailed(String reason) {
        hasTlsFailed = true;
        reportError("TLS failed: " + reason);
    }

    /// Returns null if the link is not up.
    @Nullable
    LinkFit fit() {
        return isUp() ? Objects.requireNonNull(security).fit() : null;
    }

    /// See [LinkSecurity#isOverdue].
    boolean isOverdue() {
        return isUp() && Objects.requireNonNull(security).isOverdue();
    }

    boolean mayRenew() {
        return spare == null
                && System.nanoTime() - renewedNanos >= STABLE_AFTER.toNanos() << renewals;
    }

    /// Dials again with the present security settings. The old connection serves meanwhile.
    void renew() {
        var current = Objects.requireNonNull(channel);
        if (spare != null || !current.isActive()) return;
        renewals = Math.min(renewals + 1, RENEWAL_DOUBLINGS_MAX);
        renewedNanos = System.nanoTime();
        spare = open(current.remoteAddress());
    }

    /// The peer holds back the messages of the new connection until the old one has ended.
    private void moveTo(Channel renewed) {
        var old = Objects.requireNonNull(sendBuffer);
        old.add(PeerCodec.encode(new PeerMessage.LinkRenewed()));
        old.flush();
        old.drop();
        spare = channel;
        channel = renewed;
    }

    private void closeSpare() {
        if (spare != null) {
            var _ = spare.close();
        }
        spare = null;
    }

    /// Closes the connection, and dials again.
    void disconnect() {
        closeSpare();
        state = State.CLOSING;
        if (channel != null) {
            var _ = channel.close();
        }
    }

    private static String reasonOf(Throwable cause) {
        return cause instanceof IOException && cause.getMessage() != null
                ? NETTY_DETAILS.matcher(cause.getMessage()).replaceAll("")
                : cause.toString();
    }

    /// The peer accepted the link.
    void onWelcome(Channel dialed, LinkSecurity ofLink, Bytes publicKey) {
        boolean isRenewal = dialed.equals(spare);
        if (!isRenewal && (state != State.DIALING || !dialed.equals(channel))) return;
        if (isRenewal) moveTo(dialed);
        security = ofLink;
        peerKey = publicKey;
        if (ofLink.fit() == LinkFit.CURRENT) renewals = 0;
        state = State.UP;
        wasEverUp = true;
        upSinceNanos = System.nanoTime();
        renewedNanos = upSinceNanos;
        lastErrors.clear();
        resolver.onAccepted();
        sendBuffer = new SendBuffer(dialed);
        log.debug("Link to {} at {} is up", peer.name(), peer.peer());
        if (!isRenewal) owner.opened(peer.id());
    }

    private void reportUnreachable(String reason) {
        boolean mayBeJoining = !peer.voter() && !wasEverUp
                && System.nanoTime() - createdNanos < JOIN_MAX.toNanos();
        if (!mayBeJoining) reportError(reason);
    }

    /// Logs why there is no link, once per reason.
    void reportError(String reason) {
        if (state == State.CLOSED || !lastErrors.add(reason)) return;
        if (lastErrors.size() > LAST_ERRORS_MAX) lastErrors.removeFirst();
        owner.warn((spare == null ? "No link" : "No renewed link") + " to node " + peer.name()
                + " at " + peer.peer() + ": " + reason + "; retrying");
    }

    /// @return whether the link must be flushed, and the caller does not know that yet
    boolean send(PeerMessage message) {
        if (state != State.UP) return false;
        var frame = PeerCodec.encode(message);
        return message instanceof PeerMessage.Published
                ? sendDroppable(frame)
                : add(frame, !peerKey.isEmpty() && SealedFrames.hasSecrets(message));
    }

    private boolean add(Frame frame, boolean isSealed) {
        var out = Objects.requireNonNull(sendBuffer);
        var limits = owner.settings().limits();
        if (frame.bytes() > limits.frameBytesMax()) {
            abort("a frame of %d bytes is over the limit of %d".formatted(frame.bytes(),
                    limits.frameBytesMax()));
            return false;
        }
        if (out.bytesWaiting() + frame.bytes() > limits.peerBufferBytesMax()) {
            abort("it does not read: %d bytes are waiting for it".formatted(out.bytesWaiting()));
            return false;
        }
        if (isSealed) {
            try {
                out.add(SealedFrames.seal(frame, peerKey));
            } catch (IllegalArgumentException invalidKey) {
                abort(String.valueOf(invalidKey.getMessage()));
                return false;
            }
        } else {
            out.add(frame);
        }
        boolean first = !needsFlush;
        needsFlush = true;
        return first;
    }

    /// Sends a published message, which may be lost. It is dropped long before it could delay the
    /// messages of the nodes themselves, and it never closes the link.
    ///
    /// @return as [#send]
    private boolean sendDroppable(Frame frame) {
        var out = Objects.requireNonNull(sendBuffer);
        int most = owner.settings().limits().peerMessagesBytesMax();
        // The messages of one turn may exceed the limit although the socket could take them, so
        // flush first.
        if (out.bytesWaiting() + frame.bytes() > most) out.flush();
        if (out.bytesWaiting() + frame.bytes() > most) {
            if (dropped++ == 0) {
                owner.warn(
                        "Link to node " + peer.name() + ": published messages are dropped, because "
                                + out.bytesWaiting() + " bytes are waiting for it");
            }
            return false;
        }
        if (dropped > 0 && out.bytesWaiting() <= most / 2) {
            owner.warn("Link to node " + peer.name() + ": " + dropped
                    + " published messages were dropped");
            dropped = 0;
        }
        return add(frame, false);
    }

    long bytesWaiting() {
        return state == State.UP ? Objects.requireNonNull(sendBuffer).bytesWaiting() : 0;
    }

    void flush() {
        needsFlush = false;
        if (state == State.UP) Objects.requireNonNull(sendBuffer).flush();
    }

    private void abort(String reason) {
        owner.warn("Link to node " + peer.name() + " is closed: " + reason);
        disconnect();
    }

    /// Closes the link for good. Reports lost messages, as after any other end of a connection.
    void close() {
        boolean wasUp = wasUp();
        state = State.CLOSED;
        closeSpare();
        if (timer != null) timer.cancel(false);
        if (sendBuffer != null) sendBuffer.drop();
        sendBuffer = null;
        if (channel != null) {
            var _ = channel.close();
        }
        channel = null;
        if (wasUp) owner.loop().execute(() -> owner.undelivered(peer.id()));
    }

    private boolean wasUp() {
        return state == State.UP || state == State.CLOSING;
    }

    private void onDialFailed(String reason) {
        reportUnreachable(reason);
        if (state == State.DIALING) waitAndDial();
    }

    private void onClosed(Channel closed) {
        if (closed.equals(spare)) spare = null;
        if (!closed.equals(channel)) return;
        closeSpare();
        boolean wasUp = wasUp();
        channel = null;
        if (sendBuffer != null) sendBuffer.drop();
        sendBuffer = null;
        if (wasUp && System.nanoTime() - upSinceNanos >= STABLE_AFTER.toNanos()) backoff.reset();
        waitAndDial();
        if (wasUp) {
            log.debug("Link to {} at {} closed", peer.name(), peer.peer());
            owner.undelivered(peer.id());
        }
    }

    private void waitAndDial() {
        if (state == State.CLOSED) return;
        state = State.WAITING;
        timer = owner.loop().schedule(this::dialNow, backoff.next().toNanos(),
                TimeUnit.NANOSECONDS);
    }
}
