package org.bellwether.frontend.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.UncheckedIOException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;

/// A certificate with its key, as clients are shown it. It can be used on any thread.
final class ServerIdentity {
    private final SslProvider provider;
    private final PrivateKey key;
    private final X509Certificate[] chain;
    private final Map<TlsProfile, SslContext> contexts = new ConcurrentHashMap<>();

    ServerIdentity(SslProvider provider, PrivateKey key, X509Certificate... chain)
            throws SSLException {
        this.provider = provider;
        this.key = key;
        this.chain = chain;
        contexts.put(TlsProfile.PLAIN, build(TlsProfile.PLAIN));
    }

    SslContext context(TlsProfile profile) {
        return contexts.computeIfAbsent(profile, _ -> {
            try {
                return build(profile);
            } catch (SSLException unfit) {
                throw new UncheckedIOException(unfit);
            }
        });
    }

    /// Versions before 1.2 have known weaknesses.
    private SslContext build(TlsProfile profile) throws SSLException {
        var builder = SslContextBuilder.forServer(key, chain).sslProvider(provider)
                .protocols("TLSv1.3", "TLSv1.2");
        if (!profile.protocols().isEmpty()) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    profile.protocols()));
        }
        if (!profile.clientAuthorities().isEmpty())
            builder.trustManager(profile.clientAuthorities()).clientAuth(ClientAuth.OPTIONAL);
        return builder.build();
    }
}
