package org.bellwether.resp;

import static org.bellwether.resp.UsersTest.ADMIN;
import static org.bellwether.resp.UsersTest.ANNE;
import static org.bellwether.resp.UsersTest.connect;
import static org.bellwether.resp.UsersTest.quickHash;
import static org.bellwether.resp.UsersTest.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.bellwether.frontend.connections.PortUsers;
import org.bellwether.frontend.security.AclText;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.User;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Several users on one node: the operator can tell who did what, and one cannot lock out another.
@Timeout(120)
class SharedClusterTest extends NodeFixture {
    @Override
    RealNode newNode() throws Exception {
        var secure = new RealNode();
        secure.set(with(ADMIN, ANNE));
        return secure;
    }

    private static User anneWith(PasswordHash... passwords) {
        return new User("anne", true, List.of(passwords), ANNE.rules());
    }

    @Test
    void removedPasswordClosesItsConnections_andNoOthers() throws Exception {
        var old = ANNE.passwords().getFirst();
        var next = quickHash("salt", "next");
        node.set(with(ADMIN, anneWith(old, next)));
        try (var outdated = connect(node, "anne");
                var worker = connect(node, "anne");
                var admin = connect(node, "admin")) {
            assertEquals("+OK", client.say("AUTH anne next"));
            var listed = admin.say("CLIENT LIST").toString().lines().toList();
            assertEquals(2, countEndingWith(listed, " password-id=" + AclText.id(old)));
            assertEquals(1, countEndingWith(listed, " password-id=" + AclText.id(next)));
            worker.raw(RespClient.request("BLPOP", "app:jobs", "0"));
            Await.until("a blocked worker",
                    () -> admin.say("CLIENT LIST").toString().contains("flags=b"));

            node.set(with(ADMIN, anneWith(next)));
            outdated.assertEnded();
            Await.until("that the worker is gone",
                    () -> !admin.say("CLIENT LIST").toString().contains("cmd=blpop"));
            assertEquals(1L, client.say("RPUSH app:jobs job"));
            assertEquals(1L, client.say("LLEN app:jobs"));
        }
    }

    private static long countEndingWith(List<String> lines, String end) {
        return lines.stream().filter(line -> line.endsWith(end)).count();
    }

    private List<String> awaitAuditOf(String text) throws IOException {
        var file = node.dir.resolve("audit/changes.log");
        Await.until(text, () -> Files.exists(file) && Files.readString(file).contains(text));
        return Files.readAllLines(file);
    }

    @Test
    void flushesAreAudited_withAnEntryBeforeThem() throws Exception {
        try (var admin = connect(node, "admin")) {
            admin.say("SELECT 2");
            admin.say("SET k v");
            long written = node.appliedIndex();
            assertEquals("+OK", admin.say("FLUSHDB"));
            var line = awaitAuditOf("flushdb").getLast();
            var found = Pattern.compile("\"user\":\"admin\",\"from\":\"127.0.0.1\",.*"
                    + "after entry (\\d+)\",\"result\":\"ok\"").matcher(line);
            assertTrue(found.find(), line);
            long entry = Long.parseLong(found.group(1));
            assertTrue(entry >= written && entry < node.appliedIndex(), line);

            for (var each : List.of("SWAPDB 3 4", "MULTI", "SELECT 5", "FLUSHDB", "FLUSHALL",
                    "EXEC",
                    "EVAL redis.call('select',6);redis.call('flushdb') 0"))
                assertFalse(admin.say(each).toString().startsWith("-"), each);
            assertEquals(List.of("flushdb database 2", "swapdb databases 3 and 4",
                    "flushdb database 5", "flushall all databases",
                    "flushdb database 6 in a script"),
                    awaitAuditOf("in a script").stream().map(each -> each.replaceAll(
                            ".*\"action\":\"(\\w+)\",\"detail\":\"([^,]*),.*", "$1 $2")).toList());
        }
    }

    @Test
    void requestsAndConnectionsAreCountedByUser() throws Exception {
        try (var anne = connect(node, "anne"); var _ = connect(node, "anne")) {
            anne.say("SET app:k v");
            anne.say("GET app:k");
            Await.until(() -> "two logins and two commands, not " + node.users(true),
                    () -> new PortUsers.Figures(2, 4).equals(node.users(true).get("anne")));
            assertEquals(Set.of("", "anne"), node.users(true).keySet());
            assertEquals(Set.of(""), node.users(false).keySet());
        }
    }

    @Test
    void slowLogNamesTheUser() throws Exception {
        try (var anne = connect(node, "anne"); var admin = connect(node, "admin")) {
            anne.say("CLIENT SETNAME worker");
            assertEquals("+OK", admin.say("CONFIG SET slowlog-log-slower-than 0"));
            Await.until("an entry with the user", () -> {
                anne.say("PING");
                return admin.say("SLOWLOG GET").toString().contains("worker user=anne");
            });
        }
    }

    @Test
    void leakOfOneUserLeavesConnectionsForTheOthers() throws Exception {
        var usual = RealNode.BOUNDS;
        var bounds = new RespBounds(100, usual.pipelineMax(), usual.pipelineBytes(),
                usual.startedBytes(), usual.readsMax(), usual.unsentBytesMax(),
                usual.heldBytesMax(), usual.trackedBytesMax(), usual.silence(), usual.linger(),
                usual.authTimeout(), usual.timeout());
        var leaked = new ArrayList<RespClient>();
        try (var small = new RealNode(RespConfig.DEFAULT, bounds)) {
            small.set(with(ADMIN, ANNE));
            while (leaked.size() < 95)
                leaked.add(connect(small, "anne"));
            try (var refused = small.connect()) {
                assertEquals("-ERR max number of clients reached for this user",
                        refused.say("AUTH anne pw"));
                refused.assertEnded();
            }
            try (var admin = connect(small, "admin")) {
                assertEquals("+PONG", admin.say("PING"));
            }
            assertEquals("+OK", leaked.getFirst().say("AUTH anne pw"), "it has its place");
        } finally {
            for (var each : leaked)
                each.close();
        }
    }
}
