package org.bellwether.frontend.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.bellwether.api.NodeId;
import org.bellwether.frontend.security.SecuritySettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorityExpiryCheckTest {
    private static final Instant END = day(1_000);

    private final NodeTls tls = new NodeTls(new NodeId(new UUID(1, 1)), List.of("localhost"));

    private static Instant day(int number) {
        return Instant.EPOCH.plus(Duration.ofDays(number));
    }

    private static OtherCertificate authority(String name, Instant end) throws Exception {
        return OtherCertificate.create("secp256r1", "CN=" + name, end, true);
    }

    private AuthorityExpiryCheck check(String clientPem, String bundle, int day) {
        return new AuthorityExpiryCheck(tls, Pem.parse(clientPem).certificates(), bundle, day(day));
    }

    private static String warningOf(AuthorityExpiryCheck check) {
        return String.valueOf(assertThrows(IOException.class, check::run).getMessage());
    }

    @Test
    void eachCaOfClientsWarns_alsoAfterItsEnd() throws Exception {
        var pem = authority("lasting", day(9_000)).certificatePem()
                + authority("ending", END).certificatePem();
        check(pem, "", 969).run();
        var expected = "the CA \"CN=ending\" in --etcd-client-ca is valid until " + END;
        assertEquals(expected, warningOf(check(pem, "", 971)));
        assertEquals(expected, warningOf(check(pem, "", 2_000)));
    }

    @Test
    void renewalReplacesACa_butAnotherKeyWithItsNameDoesNot() throws Exception {
        var old = authority("ca", END);
        check(old.certificatePem() + old.issue("CN=ca", day(9_000)).certificatePem(), "", 999)
                .run();
        assertThrows(IOException.class, check(
                old.certificatePem() + authority("ca", day(9_000)).certificatePem(), "", 999)::run);
    }

    @Test
    void caOfTheClusterWarns() throws Exception {
        var own = Pem.authority(authority("cluster authority 1", END).pem());
        tls.update(Objects.requireNonNull(
                SecuritySettings.of(InitialSecurity.create(own, null, true, 0).settings())), 0);
        check("", "", 969).run();
        assertEquals("the CA \"CN=cluster authority 1\" of the cluster is valid until " + END,
                warningOf(check("", "", 971)));
    }

    @Test
    void bundleWarns_butNotOfCasThatExpiredEarlier(@TempDir Path dir) throws Exception {
        var file = Files.writeString(dir.resolve("bundle.pem"),
                authority("retired", day(10)).certificatePem()
                        + authority("s3", END).certificatePem())
                .toString();
        check("", file, 969).run();
        assertEquals("the CA \"CN=s3\" in " + file + " is valid until " + END,
                warningOf(check("", file, 971)));
    }
}
