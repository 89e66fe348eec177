package org.bellwether.bench.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// The credentials of a client, for servers that require TLS and a password.
///
/// @param ca  the certificate to trust, in PEM
/// @param tls trusts that certificate
record TlsLogin(String password, Path ca, SSLContext tls) {
    static final String USER = "app";

    static TlsLogin of(String password, Path ca) {
        try (var pem = Files.newInputStream(ca)) {
            var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry("ca",
                    CertificateFactory.getInstance("X.509").generateCertificate(pem));
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            var tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return new TlsLogin(password, ca, tls);
        } catch (IOException | GeneralSecurityException failed) {
            throw new IllegalStateException("cannot trust " + ca, failed);
        }
    }

    List<String> command() {
        return List.of("AUTH", USER, password);
    }
}
