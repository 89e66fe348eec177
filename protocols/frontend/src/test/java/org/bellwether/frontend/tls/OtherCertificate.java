package org.bellwether.frontend.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.Objects;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A certificate that an operator has made with other tools. It has signed itself.
public record OtherCertificate(String certificatePem, String keyPem) {
    /// Returns one for `localhost`, with an RSA key.
    public static OtherCertificate create(Instant end) throws Exception {
        return create("RSA", "CN=localhost", end, false);
    }

    /// @param kind of the key: `RSA`, `Ed25519`, or the name of a curve
    public static OtherCertificate create(String kind, String subject, Instant end,
            boolean isAuthority) throws Exception {
        boolean isCurve = kind.matches("secp.*|brainpool.*");
        var provider = new BouncyCastleProvider();
        var generator = KeyPairGenerator.getInstance(isCurve ? "EC" : kind, provider);
        if (isCurve) generator.initialize(new ECGenParameterSpec(kind));
        var pair = generator.generateKeyPair();
        var name = new X500Principal(subject);
        var signature = isCurve ? "SHA256withECDSA" : kind.replace("RSA", "SHA256withRSA");
        var certificate = new JcaX509v3CertificateBuilder(name, BigInteger.ONE,
                Date.from(Instant.EPOCH), Date.from(end), name, pair.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority))
                .build(new JcaContentSignerBuilder(signature).setProvider(provider)
                        .build(pair.getPrivate()));
        return new OtherCertificate(pem(certificate), pem(pair.getPrivate()));
    }

    /// Returns a certificate for the same key, which this CA has signed. Its key must be on a curve.
    public OtherCertificate issue(String subject, Instant end) throws Exception {
        var parsed = Pem.parse(pem());
        var own = parsed.certificates().getFirst();
        var certificate = new JcaX509v3CertificateBuilder(own.getSubjectX500Principal(),
                BigInteger.TWO, Date.from(Instant.EPOCH), Date.from(end),
                new X500Principal(subject), own.getPublicKey())
                .build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(Objects.requireNonNull(parsed.key())));
        return new OtherCertificate(pem(certificate), keyPem);
    }

    /// Returns the certificate and the key.
    public String pem() {
        return certificatePem + keyPem;
    }

    private static String pem(Object content) throws IOException {
        var text = new StringWriter();
        try (var out = new JcaPEMWriter(text)) {
            out.writeObject(content);
        }
        return text.toString();
    }
}
