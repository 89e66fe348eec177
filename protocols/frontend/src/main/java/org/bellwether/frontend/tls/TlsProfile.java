package org.bellwether.frontend.tls;

import java.security.cert.X509Certificate;
import java.util.List;

/// The TLS settings of one port, apart from the node's certificate.
///
/// @param protocols         for ALPN, the preferred one first
/// @param clientAuthorities a client may show a certificate that one of them has signed
public record TlsProfile(List<String> protocols, List<X509Certificate> clientAuthorities) {
    /// Neither ALPN nor certificates of clients.
    public static final TlsProfile PLAIN = new TlsProfile(List.of(), List.of());
}
