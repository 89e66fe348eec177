package org.bellwether.frontend.tls;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.frontend.security.Authority;
import org.bellwether.text.SavedText;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jspecify.annotations.Nullable;

/// Reads certificates and keys from text in the PEM format (RFC 7468).
///
/// @param key null if the text has none
public record Pem(List<X509Certificate> certificates, @Nullable PrivateKey key) {
    /// Chains and keys have a few KiB; a list of all public authorities has some hundred.
    private static final int FILE_BYTES_MAX = 1 << 20;
    /// Files that were concatenated have several.
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final String HOW_TO_CREATE = " `bell ca create` writes one to ca.key";

    public static String readFile(Path file) throws IOException {
        return SavedText.read(file, FILE_BYTES_MAX);
    }

    /// @throws IllegalArgumentException if the text is garbled; the message contains nothing of it
    public static Pem parse(String text) {
        var certificates = new ArrayList<X509Certificate>();
        PrivateKey key = null;
        var converter = new JcaPEMKeyConverter();
        try (var parser = new PEMParser(new StringReader(text.replace(BYTE_ORDER_MARK, "")))) {
            for (var part = parser.readObject(); part != null; part = parser.readObject()) {
                if (part instanceof X509CertificateHolder certificate)
                    certificates.add(Certificates.decode(Bytes.wrap(certificate.getEncoded())));
                if (part instanceof PEMKeyPair pair) part = pair.getPrivateKeyInfo();
                if (part instanceof PrivateKeyInfo info) key = converter.getPrivateKey(info);
            }
        } catch (IOException | GeneralSecurityException | RuntimeException garbled) {
            throw new IllegalArgumentException("this is not in the PEM format, or is incomplete");
        }
        return new Pem(certificates, key);
    }

    /// Reads what [Authority#secretPem] has written.
    ///
    /// @throws IllegalArgumentException if this is something else, or nodes cannot sign with it
    public static Authority authority(String text) {
        var pem = parse(text);
        var key = pem.key();
        try {
            if (key == null || pem.certificates().size() != 1
                    || !AuthorityTrust.isOfCluster(pem.certificates().getFirst())
                    || !belongsTo(key, pem.certificates().getFirst())) {
                throw new IllegalArgumentException(
                        "this is not a certificate authority with its key;" + HOW_TO_CREATE);
            }
            var authority = new Authority(Bytes.wrap(pem.certificates().getFirst().getEncoded()),
                    Bytes.wrap(key.getEncoded()));
            Certificates.trySigning(authority);
            return authority;
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalArgumentException("nodes cannot sign with this CA, which needs"
                    + " an EC key on P-256, P-384 or P-521;" + HOW_TO_CREATE, unsupported);
        }
    }

    /// Whether the certificate has the public key of this private key.
    ///
    /// @throws GeneralSecurityException if Java cannot sign with a key of this kind
    static boolean belongsTo(PrivateKey key, X509Certificate certificate)
            throws GeneralSecurityException {
        var signature = Signature.getInstance(switch (key.getAlgorithm()) {
            case "EC", "ECDSA" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            case String other -> other;
        });
        signature.initSign(key);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException ofAnotherKind) {
            return false;
        }
    }

    /// Without the key.
    @Override
    public String toString() {
        return "Pem[" + certificates.size() + " certificates]";
    }
}
