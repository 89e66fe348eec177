package org.bellwether.frontend.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.frontend.security.Authority;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/// Makes the certificates of a cluster, with ECDSA keys on the curve P-256, which every client supports.
public final class Certificates {
    /// The certificate of a node is valid for this long before and after it was made, so that clients accept it even if a
    /// clock is wrong by a year. Some systems refuse certificates of servers that are valid for more than 825 days in all.
    private static final Duration NODE_MARGIN = Duration.ofDays(400);
    private static final Duration AUTHORITY_MARGIN = Duration.ofDays(100 * 365);
    private static final int SERIAL_BITS = 127;
    /// The position of `keyCertSign` among the usages of a key (RFC 5280 §4.2.1.3).
    private static final int SIGNS_CERTIFICATES = 5;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Certificates() {}

    /// Makes a new authority.
    ///
    /// @param nowMillis the time since 1970
    public static Authority createAuthority(long nowMillis) {
        try {
            var pair = newKeyPair();
            var name = new X500Principal(AuthorityTrust.NAME
                    + HexFormat.of().toHexDigits(RANDOM.nextInt()) + ", O=Bellwether");
            var builder = authorityBuilder(name, name, nowMillis, pair.getPublic());
            return new Authority(Bytes.wrap(sign(builder, pair.getPrivate())),
                    Bytes.wrap(pair.getPrivate().getEncoded()));
        } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
            throw new IllegalStateException("cannot make a certificate authority", failed);
        }
    }

    private static JcaX509v3CertificateBuilder authorityBuilder(X500Principal issuer,
            X500Principal subject, long nowMillis, PublicKey key)
            throws GeneralSecurityException, IOException {
        var builder = builder(issuer, subject, nowMillis, AUTHORITY_MARGIN, key);
        // One further authority may follow in a chain: its successor.
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(1))
                .addExtension(Extension.keyUsage, true,
                        new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                .addExtension(Extension.subjectKeyIdentifier, false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
        return builder;
    }

    /// Signs a certificate with an authority, and verifies it.
    ///
    /// @throws GeneralSecurityException if nodes could not use the authority
    static void trySigning(Authority authority) throws GeneralSecurityException {
        var own = decode(authority.certificate());
        var name = own.getSubjectX500Principal();
        try {
            sign(builder(name, name, 0, NODE_MARGIN, own.getPublicKey()), authority)
                    .verify(own.getPublicKey());
        } catch (IOException | OperatorCreationException unfit) {
            throw new GeneralSecurityException(unfit);
        }
    }

    /// Checks what clients require of an authority, although nodes do not (RFC 5280 §6.1).
    ///
    /// @param present the authority that it replaces; null for the first one
    /// @throws IllegalArgumentException if clients would refuse the certificates that it signs
    public static void requireFitForClients(Authority authority, @Nullable Authority present,
            long nowMillis) {
        try {
            var own = decode(authority.certificate());
            boolean[] usage = own.getKeyUsage();
            if (own.getBasicConstraints() < 0 || usage != null && !usage[SIGNS_CERTIFICATES])
                throw new IllegalArgumentException("this CA may not sign certificates");
            if (own.getNotAfter().toInstant().toEpochMilli() < nowMillis)
                throw new IllegalArgumentException("this CA has expired");
            if (present != null && own.getSubjectX500Principal()
                    .equals(decode(present.certificate()).getSubjectX500Principal()))
                throw new IllegalArgumentException("the current CA has the same name");
        } catch (GeneralSecurityException garbled) {
            throw new IllegalArgumentException("the certificate is malformed", garbled);
        }
    }

    /// Makes a certificate for a node, which it uses towards other nodes and clients. The newest authority signs it. While
    /// there is an older one, that one signs the key of the newer, so that a client needs to know only one of the two.
    ///
    /// @param authorities the oldest first
    /// @param names       host names and IP addresses under which the node is reached
    /// @param nowMillis   the time since 1970
    static NodeCertificate issue(List<Authority> authorities, NodeId node,
            Collection<String> names, long nowMillis) {
        try {
            var authority = authorities.getLast();
            var issuer = decode(authority.certificate());
            var pair = newKeyPair();
            var builder = builder(issuer.getSubjectX500Principal(), NodeCertificate.subject(node),
                    nowMillis, NODE_MARGIN, pair.getPublic());
            var identifiers = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false,
                            new ExtendedKeyUsage(new KeyPurposeId[]{KeyPurposeId.id_kp_serverAuth,
                                    KeyPurposeId.id_kp_clientAuth}))
                    .addExtension(Extension.authorityKeyIdentifier, false,
                            identifiers.createAuthorityKeyIdentifier(issuer.getPublicKey()))
                    .addExtension(Extension.subjectAlternativeName, false, alternativeNames(names));
            var chain = new ArrayList<>(List.of(sign(builder, authority)));
            if (authorities.size() > 1)
                chain.add(crossSign(authorities.getFirst(), issuer, nowMillis));
            chain.add(decode(authorities.getFirst().certificate()));
            return new NodeCertificate(pair.getPrivate(), chain, nowMillis);
        } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
            throw new IllegalStateException("cannot make the certificate of a node", failed);
        }
    }

    private static X509Certificate crossSign(Authority older, X509Certificate newer, long nowMillis)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        var issuer = decode(older.certificate());
        var builder = authorityBuilder(issuer.getSubjectX500Principal(),
                newer.getSubjectX500Principal(), nowMillis, newer.getPublicKey());
        builder.addExtension(Extension.authorityKeyIdentifier, false,
                new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer.getPublicKey()));
        return sign(builder, older);
    }

    private static X509Certificate sign(JcaX509v3CertificateBuilder builder, Authority by)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        return decode(Bytes.wrap(sign(builder, privateKey(by.privateKey()))));
    }

    private static KeyPair newKeyPair() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    private static JcaX509v3CertificateBuilder builder(X500Principal issuer, X500Principal subject,
            long nowMillis, Duration margin, PublicKey key) {
        return new JcaX509v3CertificateBuilder(issuer, new BigInteger(SERIAL_BITS, RANDOM),
                Date.from(Instant.ofEpochMilli(Math.max(0, nowMillis - margin.toMillis()))),
                Date.from(Instant.ofEpochMilli(nowMillis).plus(margin)), subject, key);
    }

    private static byte[] sign(JcaX509v3CertificateBuilder builder, PrivateKey by)
            throws OperatorCreationException, IOException {
        return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(by)).getEncoded();
    }

    private static GeneralNames alternativeNames(Collection<String> names) {
        // A certificate has no place for the network interface of an IPv6 address.
        return new GeneralNames(names.stream().map(name -> name.replaceFirst("%.*", "")).distinct()
                .map(name -> new GeneralName(
                        isAddress(name) ? GeneralName.iPAddress : GeneralName.dNSName, name))
                .toArray(GeneralName[]::new));
    }

    private static boolean isAddress(String name) {
        return IPAddress.isValid(name);
    }

    /// @throws GeneralSecurityException if this is not a certificate
    static X509Certificate decode(Bytes certificate) throws GeneralSecurityException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(certificate.array()));
    }

    private static PrivateKey privateKey(Bytes encoded) throws GeneralSecurityException {
        return KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(encoded.array()));
    }
}
