package org.bellwether.resp;

import static org.bellwether.resp.UsersTest.ADMIN;
import static org.bellwether.resp.UsersTest.ANNE;
import static org.bellwether.resp.UsersTest.connect;
import static org.bellwether.resp.UsersTest.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Anne may do everything, but only in the databases 2 and 3.
@Timeout(120)
class DatabaseUsersTest extends NodeFixture {
    private static final String DENIED = "-NOPERM No permissions to access database";

    @Override
    RealNode newNode() throws Exception {
        var secure = new RealNode();
        secure.set(with(ADMIN, ANNE));
        return secure;
    }

    @BeforeEach
    void limitAnne() throws Exception {
        assertEquals("+OK", client.say("AUTH admin pw"));
        assertEquals("+OK", client.say("ACL SETUSER anne allkeys allchannels +@all db=2,3"));
        assertEquals("+OK", client.say("SET secret v"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET secret", "SET secret w", "DBSIZE", "SCAN 0", "KEYS *", "RANDOMKEY",
            "BLPOP jobs 0", "WATCH secret", "FLUSHDB", "MOVE secret 2", "COPY secret k DB 2"})
    void aConnectionBeginsWithoutKeys(String command) throws Exception {
        try (var anne = connect(node, "anne")) {
            assertEquals(DENIED, anne.say(command));
            assertEquals("+PONG", anne.say("PING"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 0", "MOVE k 0", "COPY k secret REPLACE DB 0", "SWAPDB 2 0",
            "SWAPDB 0 2", "FLUSHALL"})
    void noCommandReachesAnotherDatabase(String command) throws Exception {
        try (var anne = connect(node, "anne")) {
            anne.sayAll("SELECT 2; SET k w");

            assertEquals(DENIED, anne.say(command));
            assertEquals(DENIED, anne.sayAll("MULTI; " + command + "; EXEC").get(1));
            var inScript = anne.eval("return redis.call('" + command.replace(" ", "','") + "')");
            assertTrue(inScript.toString().contains("can't access this database"),
                    inScript::toString);
        }
        assertEquals("v", client.say("GET secret"));
    }

    @Test
    void aCachedKeyTellsNothingOfOtherDatabases() throws Exception {
        try (var anne = connect(node, "anne")) {
            anne.sayAll("HELLO 3; SELECT 2; CLIENT TRACKING on; GET secret; GET own");

            client.sayAll("SET secret w; SELECT 2; SET own w");
            assertTrue(anne.read().toString().contains("[own]"));

            client.say("SET secret w");
            assertTrue(anne.read().toString().contains("[secret]"));
        }
    }

    @Test
    void aCursorTellsNothingOfOtherDatabases() throws Exception {
        var cursor = ((List<?>) client.say("SCAN 0 COUNT 1")).getFirst();
        try (var anne = connect(node, "anne")) {
            anne.sayAll("SELECT 2; SET a v");
            assertEquals(List.of("0", List.of("a")), anne.say("SCAN " + cursor));
        }
    }

    @Test
    void theOwnDatabasesWorkAsUsual() throws Exception {
        try (var anne = connect(node, "anne")) {
            assertEquals(List.of("+OK", 1L, List.of("jobs", "a"), "+OK", List.of("k"), 1L, "+OK"),
                    anne.sayAll("SELECT 2; RPUSH jobs a; BLPOP jobs 0; SET k w; KEYS *; MOVE k 3;"
                            + " SWAPDB 2 3"));
            assertEquals(List.of("w"), anne.sayAll("WATCH k; MULTI; GET k; EXEC").getLast());
            assertEquals("w", anne.call("EVAL", "return redis.call('GET', KEYS[1])", "1", "k"));
            assertEquals(0L, anne.eval("redis.call('SELECT', 3) return redis.call('DBSIZE')"));
            var info = anne.say("INFO keyspace").toString();
            assertTrue(info.contains("db2:") && !info.contains("db0:"), info);

            anne.line("BLPOP jobs 0");
            Await.until("a blocked worker",
                    () -> client.say("CLIENT LIST").toString().contains("flags=b"));
            client.sayAll("SELECT 2; RPUSH jobs b");
            assertEquals(List.of("jobs", "b"), anne.read());
            assertEquals(List.of("+OK", 0L), anne.sayAll("FLUSHDB; DBSIZE"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MONITOR", "CONFIG GET *", "SLOWLOG GET", "ACL SETUSER anne alldbs",
            "SYNC", "PUBLISH __keyevent@0__:expired secret"})
    void allKeysMakeNoAdministrator(String command) throws Exception {
        client.say("CONFIG SET allow-app-config yes");
        for (var more : List.of("+@all", "+@admin -get")) {
            client.say("ACL SETUSER anne " + more);
            try (var anne = connect(node, "anne")) {
                anne.say("SELECT 2");
                assertTrue(anne.say(command).toString().startsWith("-NOPERM"), more);
            }
        }
    }

    @Test
    void eventsOfOtherDatabasesStayHidden() throws Exception {
        client.say("CONFIG SET notify-keyspace-events KE$");
        try (var anne = connect(node, "anne")) {
            anne.say("PSUBSCRIBE __key*");
            client.sayAll("SET secret w; SELECT 3; SET own w");

            assertEquals(List.of("pmessage", "__key*", "__keyspace@3__:own", "set"), anne.read());
            assertEquals(List.of("pmessage", "__key*", "__keyevent@3__:set", "own"), anne.read());
        }
    }

    @Test
    void theStoreOfHttpAndEtcdChecksTheDatabaseToo() {
        var anne = Objects.requireNonNull(SecuritySettings.of(node.security())).user("anne");
        var access = Access.of(Objects.requireNonNull(anne));
        var get = new Read.Get(Bytes.utf8("secret"));

        assertNull(access.check(new Read.InDatabase(2, get)));
        assertEquals(new Refusal.Forbidden("this user may not use this database"),
                access.check(get));
        assertNotNull(access.checkListing(Bytes.EMPTY));
        assertNotNull(access.check(Txn.of(new Txn.Put(get.key(), Bytes.EMPTY, Traits.NONE))));
        assertNotNull(access.check(new Command.InDatabase(2, new Command.Clear())));
        assertFalse(access.mayWriteAnyKey());
    }

    @Test
    void sharedChannelsCanFollowAllChannels() throws Exception {
        assertEquals("+OK", client.say("ACL SETUSER anne &news:*"));
        assertEquals("+OK", client.say("ACL SETUSER bob ~* &* &news:* db=4 +@all"));
        var list = client.say("ACL LIST").toString();
        assertTrue(list.contains("&* &news:* db=2,3") && list.contains("&* &news:* db=4"),
                list);
        assertTrue(client.say("ACL SETUSER carl &* &news:*").toString().contains("resetchannels"));
    }

    @Test
    void theRulesAreThoseOfValkey() throws Exception {
        assertTrue(client.say("ACL LIST").toString().contains("~* &* db=2,3 +@all"));
        for (var rule : List.of("db=", "db=x", "db=1,", "db=16"))
            assertTrue(client.say("ACL SETUSER anne " + rule).toString().startsWith("-ERR"), rule);
        try (var anne = connect(node, "anne")) {
            anne.say("SELECT 2");
            client.say("ACL SETUSER anne db=0");
            assertEquals(DENIED, anne.say("GET k"));
            assertEquals(List.of("+OK", "v"), anne.sayAll("SELECT 0; GET secret"));
            client.say("ACL SETUSER anne resetdbs");
            assertEquals(DENIED, anne.say("GET secret"));
            client.say("ACL SETUSER anne alldbs");
            assertEquals("v", anne.say("GET secret"));
        }
    }
}
