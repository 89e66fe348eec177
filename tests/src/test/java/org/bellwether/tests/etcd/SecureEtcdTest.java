package org.bellwether.tests.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `etcdctl` on a cluster with TLS and users.
@Timeout(180)
@Tag("integration")
class SecureEtcdTest {
    private static final String ADMIN = "--user=admin:" + TestCluster.ADMIN_PASSWORD;
    private static final String APP = "--user=app:password-of-app";

    @TempDir
    Path dir;
    private String endpoints = "";

    private BellProcess start(String words) {
        return BellProcess.startAs(List.of("etcdctl", "--endpoints", endpoints, "--cacert",
                dir.resolve("ca.pem").toString(), "--dial-timeout=30s", "--command-timeout=30s"),
                words.split(" ", -1));
    }

    private void expect(String text, String words) {
        try (var program = start(words)) {
            program.awaitExit();
            assertTrue(program.text().contains(text), program::text);
        }
    }

    private void openssl(String words) {
        try (var program = BellProcess.startAs(List.of("env", "-C", dir.toString(), "openssl"),
                words.split(" ", -1))) {
            assertEquals(0, program.awaitExit(), program::text);
        }
    }

    @Test
    void passwordsCertificatesAndPermissions() throws Exception {
        assumeTrue(Terminal.has("etcdctl") && Terminal.has("openssl"),
                "etcdctl or openssl is not installed");
        var newKey = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ";
        openssl(newKey + "-subj /CN=clients -keyout clients.key -out clients.pem");
        openssl(newKey
                + "-subj /CN=app -keyout app.key -out app.pem -CA clients.pem -CAkey clients.key");
        openssl(newKey
                + "-subj /CN=nobody -keyout nobody.key -out nobody.pem -CA clients.pem -CAkey clients.key");
        openssl(newKey + "-subj /CN=admin -keyout forged.key -out forged.pem");
        try (var cluster = TestCluster.secureWithEtcd(dir, 2, "--etcd-client-ca",
                dir.resolve("clients.pem").toString())) {
            cluster.nodes().forEach(cluster::awaitReady);
            Files.writeString(dir.resolve("ca.pem"), cluster.get(1, "/v1/ca.pem"));
            endpoints = "https://" + cluster.etcd(1);
            expect("user name is empty", "put app/a 1");
            expect("authentication failed", "put app/a 1 --user=admin:wrong-password");
            expect("created", "user add app:password-of-app " + ADMIN);
            expect("updated", "role grant-permission app readwrite app/ --prefix " + ADMIN);
            expect("prefix app/", "role get app " + APP);

            // The token of one node is valid on the other one.
            cluster.awaitLevel();
            endpoints += ",https://" + cluster.etcd(2);
            expect("held", "lock app/job echo held " + APP);
            expect("permission denied", "put other 1 " + APP);
            expect("permission denied", "get a --prefix " + APP);
            expect("permission denied", "watch other " + APP);
            expect("permission denied", "user list " + APP);
            expect("permission denied", "compaction 1 " + APP);
            endpoints = "https://" + cluster.etcd(1);
            expect("permission denied", "snapshot save " + dir + "/snapshot.db " + APP);
            expect("Snapshot saved", "snapshot save " + dir + "/snapshot.db " + ADMIN);
            endpoints += ",https://" + cluster.etcd(2);
            var certificate = " --cert " + dir + "/%s.pem --key " + dir + "/%<s.key";
            expect("OK", "put app/a 2" + certificate.formatted("app"));
            expect("permission denied", "put other 2" + certificate.formatted("app"));
            expect("permission denied", "put app/a 2" + certificate.formatted("nobody"));
            expect("Error", "put other 2 --command-timeout=2s" + certificate.formatted("forged"));

            try (var watch = start("watch app/a --rev=1 " + APP)) {
                watch.awaitLine("2");
                expect("revoked", "role revoke-permission app app/ --prefix " + ADMIN);
                cluster.awaitLevel();
                expect("OK", "put app/a secret " + ADMIN);
                watch.awaitExit();
                assertTrue(watch.text().contains("canceled"), watch::text);
                assertFalse(watch.text().contains("secret"), watch::text);
            }
        }
    }
}
