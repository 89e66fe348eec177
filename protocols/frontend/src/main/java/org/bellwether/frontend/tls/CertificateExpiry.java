package org.bellwether.frontend.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when to warn of certificates that the operator has to renew.
public final class CertificateExpiry {
    private static final Duration SERVER_WARNING = Duration.ofDays(7);
    /// A new CA takes longer, because other machines need it too.
    private static final Duration CA_WARNING = Duration.ofDays(30);

    private CertificateExpiry() {}

    /// Returns a warning for a server's certificate and the CAs after it; null if none is due.
    static @Nullable String ofChain(List<X509Certificate> chain, Path file, Instant now) {
        var own = chain.getFirst();
        return isOverdue(own, SERVER_WARNING, now)
                ? "the certificate in " + file + " is valid until " + endOf(own)
                : ofAuthorities(chain.subList(1, chain.size()), "in " + file, now);
    }

    /// Returns a warning for the CA that expires first; null if none is due. A CA is left out if the
    /// list also has its renewal: a later certificate for the same name and key.
    ///
    /// @param source follows the name of the CA, such as `in ca.pem`
    public static @Nullable String ofAuthorities(List<X509Certificate> authorities, String source,
            Instant now) {
        return authorities.stream().filter(each -> isOverdue(each, CA_WARNING, now))
                .filter(each -> authorities.stream().noneMatch(other -> renews(other, each)))
                .min(Comparator.comparing(CertificateExpiry::endOf))
                .map(first -> "the CA \"" + first.getSubjectX500Principal().getName() + "\" "
                        + source + " is valid until " + endOf(first))
                .orElse(null);
    }

    private static boolean renews(X509Certificate later, X509Certificate earlier) {
        return endOf(later).isAfter(endOf(earlier))
                && later.getSubjectX500Principal().equals(earlier.getSubjectX500Principal())
                && later.getPublicKey().equals(earlier.getPublicKey());
    }

    /// A short-lived certificate is always near its end, so a quarter of its lifetime suffices.
    private static boolean isOverdue(X509Certificate certificate, Duration warning, Instant now) {
        var end = endOf(certificate);
        var lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
        return now.plus(warning).isAfter(end) && now.plus(lifetime.dividedBy(4)).isAfter(end);
    }

    static Instant endOf(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }
}
