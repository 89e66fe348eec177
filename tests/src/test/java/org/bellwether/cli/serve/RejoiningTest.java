package org.bellwether.cli.serve;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.bellwether.api.SecurityRecord;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.server.LocalServers;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.Bootstrap.Founder;
import org.bellwether.server.offline.ClusterRecovery;
import org.bellwether.testing.Await;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RejoiningTest {
    @Test
    void dataIsDeletedOnlyForItsOwnClusterOrARecoveredOne(@TempDir Path dir) throws StartException {
        try (var nodes = new LocalServers(dir)) {
            var member = nodes.node(1);
            var self = nodes.node(2);
            var stranger = nodes.node(3);
            Bootstrap.createCluster(List.of(member, self), 1, SecurityRecord.NONE);
            Bootstrap.createCluster(List.of(stranger), 1, SecurityRecord.NONE);

            var why = String.valueOf(whyKeep(nodes, self, stranger));
            assertTrue(why.contains("belongs to another cluster"), why);
            assertNull(whyKeep(nodes, self, member));
            ClusterRecovery.recover(member.dir(), StorageKind.MEMORY);
            assertNull(whyKeep(nodes, self, member));
        }
    }

    private static @Nullable String whyKeep(LocalServers nodes, Founder self, Founder contact)
            throws StartException {
        try (var _ = nodes.start(contact)) {
            var client = new NodeClient(List.of(contact.http()), Duration.ofMinutes(1));
            Await.until("a ready contact", () -> client.ask(Call.get("/readyz")).status() == 200);
            return Rejoining.whyKeep(self.dir(), client, false);
        }
    }
}
