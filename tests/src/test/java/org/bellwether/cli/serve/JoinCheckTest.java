package org.bellwether.cli.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.bellwether.api.SecurityRecord;
import org.bellwether.cli.Typed;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.Bootstrap.Founder;
import org.bellwether.server.offline.ClusterRecovery;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

/// Starts a folder that holds a node, with `--join`.
class JoinCheckTest {
    private final Queue<SubstituteLoggingEvent> logged = new ConcurrentLinkedQueue<>();
    private LocalServers nodes;
    private Founder self;
    private Founder contact;

    @BeforeEach
    void reservePorts(@TempDir Path dir) {
        nodes = new LocalServers(dir);
        self = nodes.node(1);
        contact = nodes.node(2);
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    private static void create(boolean isSecure, Founder... members) throws StartException {
        Bootstrap.createCluster(List.of(members), members.length, isSecure
                ? InitialSecurity
                        .create(null, "password-of-admin", true, System.currentTimeMillis())
                        .settings()
                : SecurityRecord.NONE);
    }

    private Server start(boolean hasToken) throws StartException {
        var log = new EventRecordingLogger(new SubstituteLogger("bell", logged, false), logged);
        return nodes.start(self, _ -> {},
                new JoinCheck(self.dir(), List.of(contact.http()), hasToken, false, log));
    }

    private String awaitWarning() {
        Await.until("a warning", () -> !logged.isEmpty());
        var event = logged.remove();
        return MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray());
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aClusterOfOneIsRefused_ifTheContactIsOfAnother(boolean isSecure, boolean isContactSecure)
            throws StartException {
        create(isSecure, self);
        nodes.start(self).close();
        create(isContactSecure, contact);
        nodes.start(contact);
        var refusal = assertThrows(StartException.class, () -> start(false)).getMessage();
        assertTrue(refusal.contains(contact.http() + " belongs to another cluster")
                && refusal.contains("move the directory aside"), refusal);
    }

    @Test
    void whileTheContactIsDown_aTokenRefusesAnOpenClusterOfOne_andOtherwiseItWarns()
            throws StartException {
        create(false, self);
        assertTrue(assertThrows(StartException.class, () -> start(true)).getMessage()
                .contains("the token belongs to another cluster"));
        start(false);
        assertTrue(awaitWarning().startsWith("--join has no effect"));
    }

    @Test
    void aProxyWithoutANodeBehindItRefusesNothing() throws Exception {
        create(true, self);
        nodes.start(self).close();
        try (var proxy = new ServerSocket(contact.http().port(), 0,
                InetAddress.getLoopbackAddress())) {
            Thread.ofPlatform().daemon().start(() -> closeEachConnection(proxy));
            start(false);
        }
        assertTrue(awaitWarning().contains("which has no other node"));
    }

    private static void closeEachConnection(ServerSocket proxy) {
        while (!proxy.isClosed()) {
            try (var connection = proxy.accept()) {
                connection.shutdownOutput();
                connection.getInputStream().readAllBytes();
            } catch (IOException ended) {
                // The client or the test has closed its socket.
            }
        }
    }

    @Test
    void aMemberStartsWithoutAWarning_whetherItsContactIsDownOrUp() throws StartException {
        create(true, self, contact);
        start(true).close();
        nodes.start(contact);
        start(true).client(Runnable::run).cluster().join();
        Await.until("the check to end", () -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("join-check")));
        assertEquals(List.of(), List.copyOf(logged));
    }

    @Test
    void aRestoredNodeOnlyWarns_ifAnOldNodeStillAnswers() throws StartException {
        create(false, contact);
        var backup = contact.dir().resolveSibling("backup").toString();
        Typed.run(Exit.OK, "backup", backup, "--dir", contact.dir().toString());
        Typed.run(Exit.OK, "restore", backup, "--storage", "memory", "--dir", self.dir().toString(),
                "--http", self.http().toString(), "--peer", self.peer().toString());
        nodes.start(contact);
        start(false);
        assertTrue(awaitWarning().contains(contact.http() + " belongs to another cluster"));
    }

    @Test
    void aMemberOrARecoveredNodeOnlyWarns_ifItsContactHasCreatedANewCluster()
            throws StartException {
        create(false, self, nodes.node(3));
        create(false, contact);
        nodes.start(contact);
        try (var _ = start(false)) {
            assertTrue(awaitWarning().contains(contact.http() + " belongs to another cluster"));
        }
        ClusterRecovery.recover(self.dir(), StorageKind.MEMORY);
        start(false);
        assertTrue(awaitWarning().contains(contact.http() + " belongs to another cluster"));
    }
}
