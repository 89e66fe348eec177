package org.bellwether.server.declared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.frontend.FrontEnd;
import org.bellwether.frontend.tls.Certificates;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.http.HttpServer;
import org.bellwether.http.routes.NodeSecurity;
import org.bellwether.server.LocalServers;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.JoinFiles;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Gives the two members of a real cluster different or ambiguous files, and checks the settings.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterFileVersionsTest {
    private LocalServers nodes;
    private final List<CompletableFuture<FrontEnd.Host>> hosts = new ArrayList<>();
    private Path dir;
    private FileHolder first;
    private FileHolder second;

    /// The watch of one member, with a data directory of its own.
    private final class FileHolder {
        final FrontEnd.Host host;
        final Path data = Files.createTempDirectory(dir, "data");
        final DeclaredPasswords passwords = new DeclaredPasswords();
        ClusterFileWatch watch;

        FileHolder(int member) throws IOException {
            host = hosts.get(member).join();
            restart();
        }

        void restart() {
            watch = new ClusterFileWatch(host.store(), host.security(), host.loop(), data);
        }

        DeclarationWriter writer() {
            return new DeclarationWriter(host.store(), host.security(), host.loop());
        }

        void sees(Declaration file) throws InterruptedException {
            Await.until("a ready node", () -> writer().readyCluster() != null);
            writer().catchUp();
            for (int i = 0; i < 3; i++)
                watch.check(() -> file, passwords);
        }
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        dir = directory;
        nodes = new LocalServers(dir);
        long now = System.currentTimeMillis();
        Bootstrap.createCluster(List.of(nodes.node(1), nodes.node(2)), 2, InitialSecurity
                .create(Certificates.createAuthority(now), "password of the admin", true, now)
                .settings());
        nodes.startCluster(2, number -> {
            var host = new CompletableFuture<FrontEnd.Host>();
            hosts.add(host);
            var access = new FrontEnd.Port("test", nodes.extra(number), null, node -> {
                host.complete(node);
                return new HttpServer(node.store(), node.loop(), "test",
                        new NodeSecurity(node.security(), node.tls(), _ -> false, () -> 0));
            });
            return nodes.inMemory(number).withFrontEnd(access);
        });
    }

    @BeforeEach
    void applyVersionTwo() throws Exception {
        first = new FileHolder(0);
        do {
            first.sees(version(2));
        } while (first.watch.isOutOfSync());
        second = joined(1);
        second.sees(version(2));
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    private FileHolder joined(int member) throws IOException {
        var node = new FileHolder(member);
        Files.createFile(node.data.resolve(JoinFiles.MEMBERSHIP));
        node.restart();
        return node;
    }

    private static Declaration version(int number, DeclaredUser... users) {
        return new Declaration(null, Map.of(Setting.TIMEOUT, "" + number), null, List.of(users));
    }

    private static Declaration fileWith(Map<Setting, String> settings) {
        return new Declaration(null, settings, null, List.of());
    }

    private String inEffect(Setting setting) throws InterruptedException {
        first.writer().catchUp();
        return CompletableFuture.supplyAsync(first.host.store()::settings, first.host.loop()).join()
                .get(setting);
    }

    private void assertVersion(int number) throws InterruptedException {
        assertEquals("" + number, inEffect(Setting.TIMEOUT));
    }

    @Test
    void theOldFileOfANewNodeUndoesNothing_evenIfAPasswordChanges() throws Exception {
        second = joined(1);
        for (var password : List.of("one password", "another password")) {
            second.sees(version(1, DeclaredPasswordsTest.user("app", password)));
            assertVersion(2);
            assertTrue(second.watch.isOutOfSync());
        }
    }

    @Test
    void aFileThatArrivesWithNewNodesIsAppliedOnceAllHaveIt() throws Exception {
        joined(1).sees(version(3));
        assertVersion(2);
        joined(0).sees(version(3));
        assertVersion(3);
    }

    @Test
    void aFileThatAMemberHadEarlierDoesNotCount() throws Exception {
        second = joined(1);
        second.sees(version(1));
        second.sees(version(2));
        joined(0).sees(version(1));
        assertVersion(2);
    }

    @Test
    void theCommonFileReturnsWhenTheNodeWithAnotherIsGone() throws Exception {
        second.sees(version(1));
        first.sees(version(2));
        assertVersion(1);
        joined(1).sees(version(2));
        assertVersion(2);
    }

    @Test
    void aChangeDuringARestartIsApplied_unlessTheClusterHasMovedOn() throws Exception {
        first.restart();
        first.sees(version(4));
        assertVersion(4);
        second.restart();
        second.sees(version(3));
        assertVersion(4);
    }

    @Test
    void anEditOnARunningNodeIsApplied_alsoIfItWasOutdated() throws Exception {
        first.sees(version(3));
        second.sees(version(4));
        assertVersion(4);
    }

    @Test
    void theNodeThatRestoresAClusterAppliesItsFileAtOnce() throws Exception {
        new FileHolder(0).sees(version(3));
        assertVersion(3);
    }

    @Test
    void ambiguousPrefixesMakeNoKeyEvictable_andTheRestIsApplied() throws Exception {
        first.sees(fileWith(Map.of(Setting.TIMEOUT, "3", Setting.MAXMEMORY, "1000000000",
                Setting.MAXMEMORY_POLICY, "allkeys-lru", Setting.MAXMEMORY_PREFIXES,
                "; a cache:")));
        assertVersion(3);
        assertEquals("noeviction", inEffect(Setting.MAXMEMORY_POLICY));
        assertEquals("1000000000", inEffect(Setting.MAXMEMORY));
        assertTrue(first.watch.isOutOfSync());

        first.sees(fileWith(Map.of(Setting.MAXMEMORY_POLICY, "allkeys-lru",
                Setting.MAXMEMORY_DATABASES, "1")));
        assertFalse(first.watch.isOutOfSync());
        first.sees(fileWith(Map.of(Setting.MAXMEMORY_POLICY, "allkeys-lru",
                Setting.MAXMEMORY, "1000000000", Setting.MAXMEMORY_PREFIXES, "a, b")));
        assertEquals("1", inEffect(Setting.MAXMEMORY_DATABASES));
        assertEquals("0", inEffect(Setting.MAXMEMORY));
    }

    @Test
    void ambiguousPrefixesTakeRedeliveryFromNoQueue() throws Exception {
        first.sees(fileWith(Map.of(Setting.REDELIVER_PREFIXES, "celery queue:,")));
        assertEquals("celery", inEffect(Setting.REDELIVER_PREFIXES));
        first.sees(fileWith(Map.of(Setting.REDELIVER_PREFIXES, "celery, rq:")));
        assertEquals("celery rq:", inEffect(Setting.REDELIVER_PREFIXES));
        first.sees(fileWith(Map.of(Setting.REDELIVER_ALL, "yes")));
        first.sees(fileWith(Map.of(Setting.REDELIVER_PREFIXES, "celery, rq:")));
        assertEquals("yes", inEffect(Setting.REDELIVER_ALL));
    }

    @Test
    void anExclusionStaysAsLongAsTheSettingsThatNeedIt() throws Exception {
        first.sees(fileWith(
                Map.of(Setting.REDELIVER_ALL, "yes", Setting.REDELIVER_EXCLUDE, "tokens:")));
        first.sees(fileWith(Map.of(Setting.REDELIVER_PREFIXES, "celery, rq:")));
        assertEquals("tokens:", inEffect(Setting.REDELIVER_EXCLUDE));
        first.sees(fileWith(Map.of(Setting.REDELIVER_PREFIXES, "celery rq:")));
        assertEquals("", inEffect(Setting.REDELIVER_EXCLUDE));
    }

    @Test
    void anAmbiguousListHoldsBackTheEndOfAutomaticRedelivery() {
        for (var prefixes : List.of("rq: jobs", "rq:, jobs")) {
            var file = fileWith(
                    Map.of(Setting.REDELIVER_AUTO, "no", Setting.REDELIVER_PREFIXES, prefixes));
            assertEquals(!prefixes.contains(","),
                    new DeclaredSettings(file).losesToDefault(Settings.DEFAULT), prefixes);
        }
    }

    @Test
    void anAmbiguousExclusionLeavesRedeliveryAsItIs_untilItIsCorrected() throws Exception {
        first.sees(fileWith(Map.of(Setting.REDELIVER_PREFIXES, "queue:")));
        first.sees(fileWith(Map.of(Setting.TIMEOUT, "3", Setting.REDELIVER_ALL, "yes",
                Setting.REDELIVER_EXCLUDE, "locks:, tokens:")));
        assertVersion(3);
        assertEquals("no", inEffect(Setting.REDELIVER_ALL));
        assertEquals("queue:", inEffect(Setting.REDELIVER_PREFIXES));
        assertTrue(first.watch.isOutOfSync());

        first.sees(fileWith(Map.of(Setting.REDELIVER_ALL, "yes", Setting.REDELIVER_EXCLUDE,
                "locks: tokens:")));
        assertEquals("yes", inEffect(Setting.REDELIVER_ALL));
        assertEquals("locks: tokens:", inEffect(Setting.REDELIVER_EXCLUDE));
        assertEquals("", inEffect(Setting.REDELIVER_PREFIXES));
    }

    @Test
    void warningNamesEachAmbiguousSetting() {
        var file = fileWith(Map.of(Setting.MAXMEMORY_PREFIXES, "a, b", Setting.REDELIVER_PREFIXES,
                "rq:, jobs"));
        var problem = String.valueOf(new DeclaredSettings(file).problem());
        assertTrue(problem.contains("maxmemory-prefixes: 'a,'")
                && problem.contains("redeliver-prefixes: 'rq:,'"), problem);
    }
}
