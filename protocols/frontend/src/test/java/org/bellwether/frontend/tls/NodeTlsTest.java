package org.bellwether.frontend.tls;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.SecuritySettings;
import org.junit.jupiter.api.Test;

class NodeTlsTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final NodeId NODE = new NodeId(new UUID(1, 2));
    private static final Authority OLD = Certificates.createAuthority(NOW);
    private static final Authority NEW = Certificates.createAuthority(NOW);

    private static SecuritySettings settings(Authority... authorities) {
        return new SecuritySettings(true, List.of(authorities), List.of(), List.of(), List.of());
    }

    private static X509Certificate[] chain(long millis, Authority... authorities) {
        return Certificates.issue(List.of(authorities), NODE, List.of("localhost"), millis)
                .chainArray();
    }

    private static AuthorityTrust trust(Authority authority) throws Exception {
        return new AuthorityTrust(List.of(Certificates.decode(authority.certificate())));
    }

    /// Checks a chain by the usual rules (RFC 5280), as every client does.
    private static void validate(X509Certificate[] chain, Authority anchor, long millis)
            throws Exception {
        var target = new X509CertSelector();
        target.setCertificate(chain[0]);
        var parameters = new PKIXBuilderParameters(
                Set.of(new TrustAnchor(Certificates.decode(anchor.certificate()), null)), target);
        parameters.setRevocationEnabled(false);
        parameters.setDate(Date.from(Instant.ofEpochMilli(millis)));
        parameters.addCertStore(CertStore.getInstance("Collection",
                new CollectionCertStoreParameters(List.of(chain))));
        CertPathBuilder.getInstance("PKIX").build(parameters);
    }

    @Test
    void nodesAcceptACertificateOfTheirClusterAtAnyTime() throws Exception {
        trust(OLD).check(chain(NOW - 5000 * DAY, OLD));
        trust(OLD).check(chain(NOW + 5000 * DAY, OLD));
        assertThrows(CertificateException.class, () -> trust(OLD).check(chain(NOW, NEW)));
    }

    @Test
    void clientsAcceptTheCertificateOfANodeWhoseClockIsAYearOff() throws Exception {
        validate(chain(NOW - 366 * DAY, OLD), OLD, NOW);
        validate(chain(NOW + 366 * DAY, OLD), OLD, NOW);
        var own = chain(NOW, OLD)[0];
        assertTrue(Duration.between(own.getNotBefore().toInstant(), own.getNotAfter().toInstant())
                .toDays() <= 825, "some systems refuse longer times");
    }

    @Test
    void eitherAuthorityIsEnoughWhileOneReplacesTheOther() throws Exception {
        var chain = chain(NOW, OLD, NEW);
        for (var known : List.of(OLD, NEW)) {
            trust(known).check(chain);
            validate(chain, known, NOW);
        }
        new AuthorityTrust(AuthorityTrust.fingerprint(OLD.certificate())).check(chain);
    }

    @Test
    void oldAuthorityCannotVouchForAnotherAfterItIsReplaced() {
        var third = Certificates.createAuthority(NOW);
        assertThrows(CertificateException.class, () -> trust(NEW).check(chain(NOW, OLD, third)));
    }

    /// The certificate of an authority is public, so any server can send it.
    @Test
    void fingerprintNeedsASignatureOfItsAuthority() throws Exception {
        var forged = new X509Certificate[]{chain(NOW, NEW)[0],
                Certificates.decode(OLD.certificate())};
        assertThrows(CertificateException.class,
                () -> new AuthorityTrust(AuthorityTrust.fingerprint(OLD.certificate()))
                        .check(forged));
    }

    @Test
    void certificateIsRenewedEachWeek_afterAWrongClock_andForNewNames() throws Exception {
        var tls = new NodeTls(NODE, List.of("localhost", "fe80::1%eth0"));
        tls.refresh(NOW);
        assertNull(tls.current());
        tls.update(settings(OLD), NOW);
        var first = requireNonNull(tls.current());
        tls.refresh(NOW + 6 * DAY);
        assertSame(first, tls.current());
        for (long time : new long[]{NOW + 8 * DAY, NOW + 800 * DAY, NOW - 800 * DAY}) {
            tls.refresh(time);
            validate(requireNonNull(tls.current()).own().chainArray(), OLD, time);
            assertEquals(time, requireNonNull(tls.current()).own().issuedMillis());
        }
        tls.update(settings(OLD).withNames(List.of("lb.example")), NOW - 800 * DAY);
        assertEquals(List.of("localhost", "fe80:0:0:0:0:0:0:1", "lb.example"),
                requireNonNull(tls.current()).own().chain().getFirst().getSubjectAlternativeNames()
                        .stream().map(name -> name.get(1)).toList());
    }

    @Test
    void authorityIsReadFromItsFile_alsoAfterAnEditorOfWindows() {
        assertEquals(OLD, Pem.authority(OLD.secretPem()));
        assertEquals(OLD, Pem.authority("\uFEFF" + OLD.secretPem().replace("\n", "\r\n")));
        for (var wrong : List.of("", OLD.certificatePem(), OLD.secretPem().substring(0, 300),
                new Authority(OLD.certificate(), NEW.privateKey()).secretPem()))
            assertThrows(IllegalArgumentException.class, () -> Pem.authority(wrong));
    }

    private static OtherCertificate otherAuthority(String kind, boolean maySign, long endMillis)
            throws Exception {
        return OtherCertificate.create(kind, "CN=cluster authority 2, O=Bellwether",
                Instant.ofEpochMilli(endMillis), maySign);
    }

    @Test
    void authorityOfOtherToolsIsRefusedUnlessNodesAndClientsCanUseIt() throws Exception {
        for (var kind : List.of("RSA", "Ed25519", "secp256k1", "brainpoolP256r1")) {
            var pem = otherAuthority(kind, true, NOW + DAY).pem();
            var refusal = assertThrows(IllegalArgumentException.class, () -> Pem.authority(pem));
            assertTrue(String.valueOf(refusal.getMessage()).contains("cannot sign"), kind);
        }
        var fit = Pem.authority(otherAuthority("secp384r1", true, NOW + DAY).pem());
        Certificates.requireFitForClients(fit, OLD, NOW);
        validate(chain(NOW, OLD, fit), fit, NOW);
        var ofServer = Pem.authority(otherAuthority("secp256r1", false, NOW + DAY).pem());
        assertThrows(IllegalArgumentException.class,
                () -> Certificates.requireFitForClients(ofServer, OLD, NOW));
        assertThrows(IllegalArgumentException.class,
                () -> Certificates.requireFitForClients(fit, OLD, NOW + 2 * DAY));
        assertThrows(IllegalArgumentException.class,
                () -> Certificates.requireFitForClients(fit, ofServer, NOW), "the same name");
    }

    @Test
    void storedAuthorityThatCannotSignIsLeftOut() throws Exception {
        var pem = Pem.parse(otherAuthority("RSA", true, NOW + DAY).pem());
        var stored = settings(OLD,
                new Authority(Bytes.wrap(pem.certificates().getFirst().getEncoded()),
                        Bytes.wrap(requireNonNull(pem.key()).getEncoded())));
        var tls = new NodeTls(NODE, List.of("localhost"));
        tls.update(stored, NOW);
        validate(requireNonNull(tls.current()).own().chainArray(), OLD, NOW);
        assertFalse(tls.follows(stored), "it must not come into effect");
    }
}
