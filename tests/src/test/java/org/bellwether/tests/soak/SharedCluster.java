package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Random;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.PeerRelays;
import org.bellwether.tests.harness.TestCluster;

/// The secure cluster that all applications use, with its network and its credentials.
final class SharedCluster {
    final Path dir;
    final PeerRelays network;
    final TestCluster nodes;
    /// This node is restarted only once, at the beginning, because a restart would hide a leak.
    final int longLived;
    final Path caFile;
    final ClientTls tls;
    private final Path passwordFile;

    SharedCluster(SoakRun run, Path dir) throws Exception {
        this.dir = dir;
        network = run.own(new PeerRelays());
        nodes = run.own(TestCluster.secureBehind(network::routeTo, dir, "--log-keep", "8m",
                "--log-keep-time", "5s"));
        longLived = anyNode(run.randomFor("long-lived"));
        nodes.nodes().forEach(nodes::awaitReady);
        caFile = Files.writeString(dir.resolve("ca.pem"), nodes.get(1, "/v1/ca.pem"));
        tls = ClientTls.trusting(Files.readString(caFile));
        passwordFile = Files.writeString(dir.resolve("password"), TestCluster.ADMIN_PASSWORD);
    }

    int anyNode(Random random) {
        var members = nodes.nodes();
        return members.get(random.nextInt(members.size()));
    }

    /// Runs a command of `bell` as the administrator, and returns its output.
    String bell(String words) {
        var line = "%s --node %s --ca %s --user admin --password-file %s --timeout 30s"
                .formatted(words, nodes.http(longLived), caFile, passwordFile);
        try (var process = BellProcess.start(line.split(" ", -1))) {
            int exit = process.awaitExitWithin(SoakRun.TIMEOUT);
            if (exit == Exit.UNAVAILABLE || exit == Exit.UNKNOWN)
                throw new OutageException(process.text());
            assertEquals(Exit.OK, exit, process::text);
            return process.text();
        }
    }

    static void delete(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList())
                Files.delete(file);
        }
    }
}
