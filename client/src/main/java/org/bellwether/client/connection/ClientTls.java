package org.bellwether.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// TLS for our own programs that connect to the HTTP ports of a cluster.
///
/// With the cluster's own authority, every node is trusted, whatever its address is and whatever the clocks say, because each
/// has the key of that authority. With any other authority, the usual rules for names and dates hold.
public final class ClientTls {
    /// The server name by which a client asks for the certificate that the cluster's authority has signed.
    public static final String SERVER_NAME = "cluster.bellwether.invalid";

    private static final char[] NO_PASSWORD = {};

    private final SSLContext context;
    /// Null for the public authorities.
    private final TrustManager @Nullable [] trust;
    private final boolean isOfCluster;

    private ClientTls(boolean isOfCluster, TrustManager... trust) {
        this(newContext(trust), trust, isOfCluster);
    }

    private ClientTls(SSLContext context, TrustManager @Nullable [] trust, boolean isOfCluster) {
        this.context = context;
        this.trust = trust;
        this.isOfCluster = isOfCluster;
    }

    /// Trusts these authorities.
    ///
    /// @param pem certificates
    /// @throws IllegalArgumentException if there is no certificate in it
    public static ClientTls trusting(String pem) {
        try {
            var authorities = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(
                            pem.substring(Math.max(0, pem.indexOf("-----BEGIN"))).getBytes(UTF_8)))
                    .stream().map(X509Certificate.class::cast).toList();
            if (authorities.isEmpty())
                throw new IllegalArgumentException("there is no certificate");
            return authorities.stream().allMatch(AuthorityTrust::isOfCluster)
                    ? new ClientTls(true, new AuthorityTrust(authorities))
                    : new ClientTls(false, usualTrust(authorities));
        } catch (GeneralSecurityException | IOException garbled) {
            throw new IllegalArgumentException("this is not a certificate in the PEM format",
                    garbled);
        }
    }

    /// Trusts the cluster with this fingerprint, see [AuthorityTrust#fingerprint].
    public static ClientTls recognising(String fingerprint) {
        return new ClientTls(true, new AuthorityTrust(fingerprint));
    }

    /// Trusts the nodes of a cluster, as one of them that shows its own certificate.
    public static ClientTls ofNode(SSLContext context, AuthorityTrust trust) {
        return new ClientTls(context, new TrustManager[]{trust}, true);
    }

    /// Trusts the public authorities that Java knows. Loading them takes longer than a request.
    public static ClientTls ofPublicAuthorities() {
        try {
            return new ClientTls(SSLContext.getDefault(), null, false);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("Java has no TLS", missing);
        }
    }

    /// Whether the cluster's own authority is trusted. Requests must name nodes by their IP address then: for a host name,
    /// Java's client sends that name instead of [#SERVER_NAME].
    public boolean isOfCluster() {
        return isOfCluster;
    }

    /// For connections other than those of [#configure].
    public SSLContext context() {
        return context;
    }

    /// Returns the same trust for a client that shows a certificate.
    ///
    /// @throws IllegalArgumentException if Java cannot use the key
    public ClientTls showing(PrivateKey key, List<X509Certificate> chain) {
        try {
            var shown = SSLContext.getInstance("TLS");
            shown.init(keyManagers(key, chain.toArray(X509Certificate[]::new)), trust,
                    null);
            return new ClientTls(shown, trust, isOfCluster);
        } catch (GeneralSecurityException | IOException unfit) {
            throw new IllegalArgumentException("this key cannot be used", unfit);
        }
    }

    /// Returns the key managers of a client that shows this certificate.
    public static KeyManager[] keyManagers(PrivateKey key, X509Certificate... chain)
            throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", key, NO_PASSWORD, chain);
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, NO_PASSWORD);
        return keys.getKeyManagers();
    }

    public HttpClient.Builder configure(HttpClient.Builder client) {
        var parameters = context.getDefaultSSLParameters();
        if (isOfCluster) parameters.setServerNames(List.of(new SNIHostName(SERVER_NAME)));
        return client.sslContext(context).sslParameters(parameters);
    }

    private static TrustManager[] usualTrust(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (int i = 0; i < authorities.size(); i++)
            store.setCertificateEntry(Integer.toString(i), authorities.get(i));
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static SSLContext newContext(TrustManager... trust) {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust, null);
            return context;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("Java has no TLS", missing);
        }
    }
}
