package org.bellwether.frontend.security;

import java.util.Base64;
import org.bellwether.api.Bytes;

/// The certificate authority of a cluster. Every node has its key, and signs its own certificate with it.
///
/// @param certificate X.509, DER
/// @param privateKey  PKCS #8, DER; empty in a backup that is not encrypted
public record Authority(Bytes certificate, Bytes privateKey) {
    /// Returns the certificate in the form in which programs load it from a file.
    public String certificatePem() {
        return pem("CERTIFICATE", certificate);
    }

    /// Returns the certificate and the key.
    public String secretPem() {
        return certificatePem() + pem("PRIVATE KEY", privateKey);
    }

    private static String pem(String label, Bytes content) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(content.array())
                + "\n-----END " + label + "-----\n";
    }

    /// Without the key, which must not reach a log.
    @Override
    public String toString() {
        return "Authority[certificate of " + certificate.length() + " bytes]";
    }
}
