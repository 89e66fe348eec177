package org.bellwether.server.config;

import org.bellwether.frontend.tls.CertificateFiles;
import org.jspecify.annotations.Nullable;

/// The security options of one node. Everything else is the same on all nodes, and is part of the membership.
///
/// @param insecure    whether the node may listen on addresses that other machines can reach, although its cluster is open
/// @param certificate shown to clients instead of the node's own; null for none
/// @param openMetrics whether `/metrics` needs no login
/// @param wantedAuthority the fingerprint of a CA that this node would adopt; null for none
public record SecurityConfig(boolean insecure, @Nullable CertificateFiles certificate,
        boolean openMetrics, @Nullable String wantedAuthority) {
    public SecurityConfig(boolean insecure, @Nullable CertificateFiles certificate,
            boolean openMetrics) {
        this(insecure, certificate, openMetrics, null);
    }

    public SecurityConfig wanting(@Nullable String fingerprint) {
        return new SecurityConfig(insecure, certificate, openMetrics, fingerprint);
    }
}
