package org.bellwether.frontend.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateFilesTest {
    @ParameterizedTest
    @CsvSource({"P90D, P82D, P84D", "P1D, PT17H, PT19H"})
    void checkFailsOnceTheRenewalIsOverdue(Duration lifetime, Duration inTime, Duration overdue,
            @TempDir Path dir) throws Exception {
        var file = Files.writeString(dir.resolve("tls.pem"),
                OtherCertificate.create(Instant.EPOCH.plus(lifetime)).pem());
        var files = new CertificateFiles(file, file);
        files.reload(inTime.toMillis());
        files.check();
        files.reload(overdue.toMillis());
        assertThrows(IOException.class, files::check);
    }

    @Test
    void eachCaOfTheChainWarns(@TempDir Path dir) throws Exception {
        var end = Instant.EPOCH.plus(Duration.ofDays(200));
        var authority = OtherCertificate.create("secp256r1", "CN=middle", end, true);
        var own = authority.issue("CN=localhost", end.plus(Duration.ofDays(200)));
        var file = Files.writeString(dir.resolve("tls.pem"),
                own.pem() + authority.certificatePem());
        var files = new CertificateFiles(file, file);
        files.reload(Duration.ofDays(169).toMillis());
        files.check();
        files.reload(Duration.ofDays(171).toMillis());
        assertEquals("the CA \"CN=middle\" in " + file + " is valid until " + end,
                assertThrows(IOException.class, files::check).getMessage());
    }
}
