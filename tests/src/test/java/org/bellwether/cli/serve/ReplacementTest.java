package org.bellwether.cli.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.SecurityRecord;
import org.bellwether.cli.client.Credentials;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.server.LocalServers;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.DamagedFolder;
import org.bellwether.server.folder.JoinFiles;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class ReplacementTest {
    @TempDir
    Path dir;

    @Test
    void anotherClusterIsNotAskedToAddTheNode() throws StartException {
        try (var nodes = new LocalServers(dir)) {
            var own = Bootstrap.createCluster(List.of(nodes.node(2)), 1, SecurityRecord.NONE);
            nodes.startCluster(1);
            awaitReady(nodes);
            var why = assertThrows(Failure.class, () -> replacementOf(nodes).join(own));
            assertTrue(String.valueOf(why.getMessage()).contains("belongs to another cluster"));
            assertFalse(Files.exists(nodes.folder(2).resolve(JoinFiles.NONCE)));
        }
    }

    /// Right after the second of two voters has stopped, the first may still report that it is ready.
    @Test
    @Tag("integration")
    void readyNodeWithoutAQuorumProvesNothing() throws StartException {
        try (var nodes = new LocalServers(dir)) {
            var servers = nodes.startCluster(2);
            awaitReady(nodes);
            servers.getLast().close();
            var own = Objects.requireNonNull(Bootstrap.cluster(nodes.folder(2)));
            assertThrows(Failure.class, () -> replacementOf(nodes).join(own));
            assertEquals(own, Bootstrap.cluster(nodes.folder(2)));
        }
    }

    private static void awaitReady(LocalServers nodes) {
        var client = new NodeClient(List.of(nodes.http(1)), Duration.ofMinutes(1));
        Await.until("a ready contact", () -> client.ask(Call.get("/readyz")).status() == 200);
    }

    private static Replacement replacementOf(LocalServers nodes) {
        var contacts = new Contacts(List.of(nodes.http(1)), Credentials.NONE, null, null);
        return new Replacement(new DamagedFolder(nodes.folder(2), "the log is corrupt"),
                new NewNode(nodes.config(2), "", contacts, new BootstrapOptions(), 3, false),
                LoggerFactory.getLogger("bell"));
    }
}
