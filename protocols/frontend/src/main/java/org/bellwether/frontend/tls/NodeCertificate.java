package org.bellwether.frontend.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bellwether.api.NodeId;

/// The certificate of one node with its key.
///
/// @param chain        the certificate of the node, then those of the authorities
/// @param issuedMillis when it was made, since 1970
record NodeCertificate(PrivateKey key, List<X509Certificate> chain, long issuedMillis) {
    private static final Duration RENEWAL = Duration.ofDays(7);

    /// The subject tells peers which node it is.
    static X500Principal subject(NodeId node) {
        return new X500Principal("CN=node " + node + ", O=Bellwether");
    }

    /// Whether a week has passed, or the clock was set by more than that in either direction.
    boolean isDueAt(long nowMillis) {
        return Math.abs(nowMillis - issuedMillis) > RENEWAL.toMillis();
    }

    X509Certificate[] chainArray() {
        return chain.toArray(X509Certificate[]::new);
    }

    /// Without the key.
    @Override
    public String toString() {
        return "NodeCertificate[" + chain.getFirst().getSubjectX500Principal() + "]";
    }
}
