package org.bellwether.server.transport;

import io.netty.channel.Channel;
import java.time.Duration;
import javax.net.ssl.SSLSession;
import org.bellwether.api.NodeId;
import org.bellwether.frontend.tls.NodeTls;
import org.bellwether.frontend.tls.TlsContexts;
import org.bellwether.frontend.tls.TlsContexts.LinkFit;
import org.bellwether.frontend.tls.TlsDetector;
import org.jspecify.annotations.Nullable;

/// Compares one open link with the cluster's security settings, which can change while it is open.
final class LinkSecurity {
    /// A rotation waits only for the links of one node, so others may still need their renewal.
    private static final Duration REFUSED_MAX = Duration.ofSeconds(3);

    private final NodeTls tls;
    private final @Nullable SSLSession session;
    /// The signatures are checked once for each change of the settings.
    private @Nullable TlsContexts checkedWith;
    private LinkFit fit = LinkFit.CURRENT;
    private long allowedNanos = System.nanoTime();

    /// @param channel has completed its handshake
    LinkSecurity(NodeTls tls, Channel channel) {
        this.tls = tls;
        this.session = TlsDetector.sessionOf(channel);
    }

    boolean isPlain() {
        return session == null;
    }

    LinkFit fit() {
        var current = tls.current();
        if (current != null && !current.equals(checkedWith)) {
            checkedWith = current;
            fit = current.fitOf(session);
        }
        return fit;
    }

    /// Whether the settings refuse the link, and its time for a renewal is over. Called regularly.
    boolean isOverdue() {
        long now = System.nanoTime();
        if (fit() != LinkFit.REFUSED) allowedNanos = now;
        return now - allowedNanos > REFUSED_MAX.toNanos();
    }

    /// Whether the other side has a certificate of the cluster's authority, or the cluster has no authority.
    boolean isTrusted() {
        return tls.current() == null || session != null && fit() != LinkFit.REFUSED;
    }

    /// Returns why the other side is not accepted as this node; null if it is.
    @Nullable
    String refusalOf(NodeId claimed) {
        if (fit() == LinkFit.REFUSED)
            return session == null ? HandshakeReply.NEEDS_TLS : "the CA was replaced";
        return session == null || TlsContexts.isCertificateOf(claimed, session)
                ? null
                : "the certificate is not that of node " + claimed;
    }
}
