package org.bellwether.client.connection;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Trusts the certificates that the cluster's authorities have signed, at any time: a wrong clock or a node that was off
/// for years must not stop a cluster. Which node a certificate belongs to is checked after the handshake.
public final class AuthorityTrust extends X509ExtendedTrustManager {
    /// The beginning of the name of each authority that a cluster makes.
    public static final String NAME = "CN=cluster authority ";

    private final List<X509Certificate> authorities;
    /// The fingerprint of the authority to trust; null for the known authorities.
    private final @Nullable String fingerprint;

    public AuthorityTrust(List<X509Certificate> authorities) {
        this.authorities = List.copyOf(authorities);
        this.fingerprint = null;
    }

    /// Trusts the authority with this fingerprint, which the other side has to send.
    public AuthorityTrust(String fingerprint) {
        this.authorities = List.of();
        this.fingerprint = fingerprint;
    }

    /// Whether a cluster has made this certificate for its authority.
    public static boolean isOfCluster(X509Certificate authority) {
        return authority.getSubjectX500Principal().getName().startsWith(NAME);
    }

    /// Returns the SHA-256 of a certificate in hexadecimal digits, by which a new node recognises its cluster.
    public static String fingerprint(Bytes certificate) {
        try {
            return HexFormat.of().formatHex(
                    MessageDigest.getInstance("SHA-256").digest(certificate.array()));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("Java has no SHA-256", missing);
        }
    }

    private List<X509Certificate> trusted(X509Certificate... chain) throws CertificateException {
        if (fingerprint == null) return authorities;
        for (var sent : chain) {
            if (fingerprint(Bytes.wrap(sent.getEncoded())).equals(fingerprint))
                return List.of(sent);
        }
        return List.of();
    }

    public void check(X509Certificate... chain) throws CertificateException {
        if (chain.length == 0) throw new CertificateException("there is no certificate");
        // While the authority is replaced, the old one signs the certificate of the new one.
        boolean hasSuccessor = chain.length > 2 && chain[1].getBasicConstraints() >= 0;
        for (var authority : trusted(chain)) {
            if (isSigned(chain[0], authority)) return;
            if (hasSuccessor && isSigned(chain[1], authority) && isSigned(chain[0], chain[1]))
                return;
        }
        throw new ForeignCertificateException();
    }

    public static boolean isSigned(X509Certificate certificate, X509Certificate by) {
        if (!certificate.getIssuerX500Principal().equals(by.getSubjectX500Principal()))
            return false;
        try {
            certificate.verify(by.getPublicKey());
            return true;
        } catch (GeneralSecurityException ofAnother) {
            return false;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.toArray(X509Certificate[]::new);
    }
}
