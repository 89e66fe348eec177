package org.bellwether.server.declared;

import static org.bellwether.server.declared.DeclaredPasswordsTest.user;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.bellwether.frontend.FrontEnd;
import org.bellwether.frontend.tls.Certificates;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.http.HttpServer;
import org.bellwether.http.routes.NodeSecurity;
import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The watches of two nodes, which share the store of one real node.
class ClusterFileWatchTest {
    private final CompletableFuture<FrontEnd.Host> host = new CompletableFuture<>();
    private Declaration file = Declaration.EMPTY;

    @TempDir
    Path dir;

    private final class WatchingNode {
        final DeclaredPasswords passwords = new DeclaredPasswords();
        final ClusterFileWatch watch;
        Runnable beforeRequest = () -> {};

        WatchingNode(String name) throws IOException {
            watch = new ClusterFileWatch(host.join().store(), host.join().security(), task -> {
                beforeRequest.run();
                host.join().loop().execute(task);
            }, Files.createDirectory(dir.resolve(name)));
        }

        void check() {
            assertDoesNotThrow(() -> watch.check(() -> file, passwords));
        }
    }

    private Server start() throws StartException {
        var nodes = new LocalServers(dir);
        var access = new FrontEnd.Port("test", nodes.extra(1), null, node -> {
            host.complete(node);
            return new HttpServer(node.store(), node.loop(), "test",
                    new NodeSecurity(node.security(), node.tls(), _ -> false, () -> 0));
        });
        var config = nodes.inMemory(1).withFrontEnd(access);
        long now = System.currentTimeMillis();
        Bootstrap.createSingleNodeCluster(config, "n1", 1, InitialSecurity
                .create(Certificates.createAuthority(now), "password of the admin", true, now)
                .settings());
        return LocalServers.startExisting(config);
    }

    @Test
    @Timeout(120)
    void nodesWithTheSameFileAgree_whereverOneOvertakesTheOther() throws Exception {
        try (var _ = start()) {
            var slow = new WatchingNode("slow");
            var fast = new WatchingNode("fast");
            Await.until("the file to be applied", () -> {
                slow.check();
                return Files.exists(dir.resolve("slow/cluster-file.applied"));
            });
            var requestsLeft = new AtomicInteger();
            slow.beforeRequest = () -> {
                if (requestsLeft.decrementAndGet() == 0) fast.check();
            };
            for (int step = 1; requestsLeft.get() <= 0; step++) {
                var app = user("app", "password " + step);
                file = new Declaration(null, Map.of(), null, List.of(app));
                slow.check();
                fast.check();
                assertTrue(slow.watch.isOutOfSync(), "the change is pending");
                requestsLeft.set(step);
                slow.check();
                assertFalse(slow.watch.isOutOfSync(), "step " + step);
                fast.check();
                assertFalse(fast.watch.isOutOfSync(), "step " + step);
                var stored = Objects.requireNonNull(host.join().security().settings());
                assertTrue(app.hashesIn(stored).getFirst().matches(app.digests().getFirst()));
                // In the last steps, this node has only read the other one's proof.
                assertTrue(fast.passwords.isVerified(app, stored), "step " + step);
            }
        }
    }
}
