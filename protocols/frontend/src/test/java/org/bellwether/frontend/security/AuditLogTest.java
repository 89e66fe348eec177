package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.frontend.security.AuditFiles.Kind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private static final InetAddress FROM = InetAddress.ofLiteral("10.0.0.7");

    @TempDir
    Path dir;

    private List<String> lines(Kind kind) throws IOException {
        return new String(new AuditFiles(dir).tail(kind), UTF_8).lines().toList();
    }

    @Test
    void recordIsOneLineOfJson_whateverItsTextIs() throws IOException {
        new AuditFiles(dir).append(Kind.CHANGES, Instant.ofEpochSecond(1),
                new AuditRecord("admin", FROM, "join", "a\"b\n\u001b[31m\u009b", "ok"), 1);
        assertEquals(List.of("{\"time\":\"1970-01-01T00:00:01Z\",\"user\":\"admin\",\"from\":"
                + "\"10.0.0.7\",\"action\":\"join\",\"detail\":\"a\\\"b??[31m?\",\"result\":\"ok\"}"),
                lines(Kind.CHANGES));
        assertEquals("rw-------", PosixFilePermissions
                .toString(Files.getPosixFilePermissions(dir.resolve("audit/changes.log"))));
    }

    @Test
    void filesAreBounded_andLoginsDoNotDisplaceChanges() throws IOException {
        var files = new AuditFiles(dir, 2_000);
        files.append(Kind.CHANGES, Instant.EPOCH, AuditRecord.ofNode("restore", ""), 1);
        for (int i = 0; i < 500; i++)
            files.append(Kind.LOGINS, Instant.EPOCH, AuditRecord.ofNode("login", "no" + i), 1);
        try (var all = Files.list(dir.resolve(AuditFiles.DIRECTORY))) {
            assertTrue(all.mapToLong(file -> file.toFile().length()).sum() < 4_100);
        }
        assertEquals(1, lines(Kind.CHANGES).size());
        assertTrue(lines(Kind.LOGINS).getLast().contains("no499"));
        assertTrue(lines(Kind.LOGINS).size() > 20, "the full file is read too");
    }

    @Test
    void repeatedLoginsAreCounted_andDifferentOnesAreLimited() throws IOException {
        try (var log = new AuditLog(new AuditFiles(dir), Runnable::run)) {
            for (int i = 0; i < 50_000; i++)
                log.addLogin(new AuditRecord("app", FROM, "login", "", "ok"));
            for (int i = 0; i < 2 * AuditLog.LOGINS_MAX; i++)
                log.addLogin(new AuditRecord("u" + i, FROM, "login", "", "refused"));
            log.endPeriod();
            var written = new CompletableFuture<byte @Nullable []>();
            log.read(Kind.LOGINS, written::complete);
            var lines = new String(requireNonNull(written.join()), UTF_8).lines().toList();
            assertEquals(AuditLog.LOGINS_MAX + 3, lines.size());
            assertTrue(lines.get(lines.size() - 2).endsWith("\"count\":49999}"));
            assertTrue(lines.getLast().contains("further clients"), lines.getLast());
        }
    }

    @Test
    void frequentFlushesAreCounted_andHideNoOtherUser() throws IOException {
        try (var log = new AuditLog(new AuditFiles(dir), Runnable::run)) {
            for (int entry = 0; entry < 50_000; entry++)
                log.addFlush(new AuditRecord("cache", FROM, "flushdb", "database 1", "ok"), entry);
            log.addFlush(new AuditRecord("shop", FROM, "flushdb", "database 1", "ok"), 50_000);
        }
        var lines = lines(Kind.CHANGES);
        assertEquals(AuditLog.FLUSHES_MAX + 2, lines.size());
        assertTrue(lines.get(AuditLog.FLUSHES_MAX).contains("database 1, after entry 50000"));
        assertTrue(lines.getLast().endsWith("\"count\":49990}"), lines.getLast());
    }

    @Test
    void lostRecordsAreReportedWhenTheDiskWorksAgain() throws IOException {
        var obstacle = Files.createFile(dir.resolve(AuditFiles.DIRECTORY));
        try (var log = new AuditLog(new AuditFiles(dir), Runnable::run)) {
            log.addChange(AuditRecord.ofNode("first", ""));
            var tried = new CompletableFuture<byte @Nullable []>();
            log.read(Kind.CHANGES, tried::complete);
            tried.join();
            Files.delete(obstacle);
            log.addChange(AuditRecord.ofNode("second", ""));
            var written = new CompletableFuture<byte @Nullable []>();
            log.read(Kind.CHANGES, written::complete);
            written.join();
        }
        assertTrue(lines(Kind.CHANGES).getFirst().contains("records_lost"));
        assertTrue(lines(Kind.CHANGES).getLast().contains("second"));
    }

    @Test
    void joinsOfAWaitingNodeAreCounted() {
        try (var log = new AuditLog(new AuditFiles(dir), Runnable::run)) {
            for (int i = 0; i < 100; i++)
                log.addChange(new AuditRecord("+node", FROM, "join", "n2", "unavailable"));
            log.addChange(new AuditRecord("+node", FROM, "join", "n2", "ok"));
            log.endPeriod();
            var written = new CompletableFuture<byte @Nullable []>();
            log.read(Kind.CHANGES, written::complete);
            var lines = new String(requireNonNull(written.join()), UTF_8).lines().toList();
            assertEquals(3, lines.size());
            assertTrue(lines.getLast().endsWith("\"count\":99}"), lines.getLast());
        }
    }
}
