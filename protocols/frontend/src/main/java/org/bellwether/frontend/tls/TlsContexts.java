package org.bellwether.frontend.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.bellwether.api.NodeId;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.frontend.security.SecuritySettings;
import org.jspecify.annotations.Nullable;

/// The TLS contexts for new connections of a node. They are valid while its certificate and the cluster's security settings
/// stay the same, and can be used on any thread.
public final class TlsContexts {
    static final SslProvider PROVIDER = OpenSsl.isAvailable()
            ? SslProvider.OPENSSL
            : SslProvider.JDK;
    private static final String NEWEST = "TLSv1.3";

    private final SecuritySettings settings;
    private final NodeCertificate own;
    private final X509Certificate newestAuthority;
    private final AuthorityTrust trust;
    private final ServerIdentity clients;
    private final SslContext accept;
    private final SslContext dial;
    private @Nullable SSLContext blocking;

    /// Whether a link between two nodes fits the settings.
    public enum LinkFit {
        CURRENT,
        /// It is allowed, but has no TLS, or a certificate of an authority that is being replaced.
        OUTDATED, REFUSED
    }

    TlsContexts(SecuritySettings settings, NodeCertificate own)
            throws GeneralSecurityException, SSLException {
        this.settings = settings;
        this.own = own;
        var authorities = new ArrayList<X509Certificate>();
        for (var authority : settings.authorities())
            authorities.add(Certificates.decode(authority.certificate()));
        this.newestAuthority = authorities.getLast();
        this.trust = new AuthorityTrust(authorities);
        this.clients = new ServerIdentity(PROVIDER, own.key(), own.chainArray());
        this.accept = SslContextBuilder.forServer(own.key(), own.chainArray()).sslProvider(PROVIDER)
                .protocols(NEWEST).trustManager(trust).clientAuth(ClientAuth.REQUIRE).build();
        this.dial = SslContextBuilder.forClient().sslProvider(PROVIDER).protocols(NEWEST)
                .keyManager(own.key(), own.chainArray()).trustManager(trust)
                .endpointIdentificationAlgorithm(null).build();
    }

    /// Whether connections without TLS are refused.
    public boolean isRequired() {
        return settings.required();
    }

    SecuritySettings settings() {
        return settings;
    }

    NodeCertificate own() {
        return own;
    }

    ServerIdentity clients() {
        return clients;
    }

    /// For connections from other nodes, which must have a certificate.
    SslContext accept() {
        return accept;
    }

    /// For connections to other nodes.
    public SslContext dial() {
        return dial;
    }

    /// Returns the same as [#dial] for the JDK's sockets. Must not be called on the event loop.
    public synchronized SSLContext blocking() {
        var made = blocking;
        if (made != null) return made;
        try {
            made = SSLContext.getInstance("TLS");
            made.init(ClientTls.keyManagers(own.key(), own.chainArray()), new TrustManager[]{trust},
                    null);
        } catch (GeneralSecurityException | IOException failed) {
            throw new IllegalStateException("cannot prepare TLS", failed);
        }
        blocking = made;
        return made;
    }

    /// Returns the TLS with which this node calls the HTTP ports of the others. Must not be called on
    /// the event loop.
    public ClientTls ofHttpClient() {
        return ClientTls.ofNode(blocking(), trust);
    }

    /// Checks a link that may have been opened with earlier settings.
    ///
    /// @param session null for a link without TLS
    public LinkFit fitOf(@Nullable SSLSession session) {
        if (session == null) return isRequired() ? LinkFit.REFUSED : LinkFit.OUTDATED;
        try {
            var chain = Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast).toArray(X509Certificate[]::new);
            trust.check(chain);
            // A resumed session has no local certificates.
            var local = session.getLocalCertificates();
            boolean isOwnCurrent = local == null || ((X509Certificate) local[0])
                    .getIssuerX500Principal().equals(newestAuthority.getSubjectX500Principal());
            return isOwnCurrent && AuthorityTrust.isSigned(chain[0], newestAuthority)
                    ? LinkFit.CURRENT
                    : LinkFit.OUTDATED;
        } catch (CertificateException | SSLPeerUnverifiedException untrusted) {
            return LinkFit.REFUSED;
        }
    }

    /// Whether the other side has shown the certificate of this node.
    public static boolean isCertificateOf(NodeId node, SSLSession session) {
        try {
            return ((X509Certificate) session.getPeerCertificates()[0]).getSubjectX500Principal()
                    .equals(NodeCertificate.subject(node));
        } catch (SSLPeerUnverifiedException none) {
            return false;
        }
    }
}
