package org.bellwether.client.connection;

import java.io.Serial;
import java.security.cert.CertificateException;

/// No authority of this cluster has signed the certificate.
public final class ForeignCertificateException extends CertificateException {
    @Serial
    private static final long serialVersionUID = 1;

    ForeignCertificateException() {
        super("the certificate does not belong to this cluster");
    }

    /// Whether this is the reason for a failed handshake.
    public static boolean isCauseOf(Throwable failure) {
        for (var each = failure; each != null; each = each.getCause()) {
            if (each instanceof ForeignCertificateException) return true;
        }
        return false;
    }
}
