package org.bellwether.resp;

import static org.bellwether.resp.UsersTest.ADMIN;
import static org.bellwether.resp.UsersTest.connect;
import static org.bellwether.resp.UsersTest.rule;
import static org.bellwether.resp.UsersTest.user;
import static org.bellwether.resp.UsersTest.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.User;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A user learns nothing of the keys outside its prefixes. The fixture's client is an administrator.
@Timeout(120)
class OtherUsersKeysTest extends NodeFixture {
    private static final User ANNE = user("anne", rule(Permission.READ, "d:"),
            rule(Permission.READ, "b:"),
            rule(Permission.READ, "b:1"), rule(Permission.WRITE, "c:"),
            rule(Permission.CHANNEL, "__key"));
    private static final List<String> OWN = List.of("b:1", "b:2", "b:3", "d:1", "d:2");

    private RespClient anne;

    @BeforeEach
    void fill() throws Exception {
        node.set(with(ADMIN, ANNE, user("none")));
        client.say("AUTH admin pw");
        assertEquals("+OK", client.say("MSET a 1 b 1 b:1 1 b:2 1 b:3 1 c:1 1 d:1 1 d:2 1 e 1"));
        anne = connect(node, "anne");
    }

    @AfterEach
    void disconnect() throws Exception {
        anne.close();
    }

    private List<Object> scan(String from, String options) throws Exception {
        var keys = new ArrayList<Object>();
        var cursor = from;
        do {
            var page = (List<?>) anne.say("SCAN " + cursor + " " + options);
            cursor = (String) page.getFirst();
            keys.addAll((List<?>) page.getLast());
        } while (!cursor.equals("0"));
        return keys;
    }

    @Test
    void listingsHaveOnlyReadableKeys() throws Exception {
        assertEquals(OWN, anne.say("KEYS *"));
        assertEquals(List.of("b:1", "d:1"), anne.say("KEYS *1"));
        assertEquals(List.of(), anne.say("KEYS c:*"));
        for (int count = 1; count <= 6; count++)
            assertEquals(OWN, scan("0", "COUNT " + count));
        assertEquals(OWN, scan("0", "TYPE string"));
        assertEquals(OWN.subList(0, 3), scan("0", "MATCH b* COUNT 2"));
        for (int i = 0; i < 20; i++) {
            client.say("RANDOMKEY");
            assertTrue(OWN.contains((String) anne.say("RANDOMKEY")));
        }
        try (var none = connect(node, "none")) {
            assertEquals(List.of("0", List.of()), none.say("SCAN 0 COUNT 1"));
            assertEquals("null", none.say("RANDOMKEY"));
        }
    }

    @Test
    void scriptListsOnlyReadableKeys() throws Exception {
        assertEquals(OWN, anne.eval("return redis.call('keys', '*')"));
        var page = (List<?>) anne.eval("return redis.call('scan', 0, 'count', 4)");
        assertEquals(OWN.subList(0, 4), page.getLast());
        assertEquals(List.of("0", OWN.subList(4, 5)),
                anne.eval("return redis.call('scan', '" + page.getFirst() + "')"));
        var foreign = client.eval("return redis.call('scan', 0, 'match', 'c:*', 'count', 1)[1]");
        assertEquals(OWN, anne.eval("return redis.call('scan', '" + foreign + "')[2]"));
        for (int i = 0; i < 20; i++) {
            client.eval("return redis.call('randomkey')");
            assertTrue(OWN.contains((String) anne.eval("return redis.call('randomkey')")));
        }
        assertEquals("# Keyspace\r\n", anne.eval("return redis.call('info', 'keyspace')"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void randomKeysCoverAllReadableKeys_andNoDeletedOnes(boolean isInScript) throws Exception {
        client.eval("for i = 10000, 19999 do redis.call('mset', 'b:'..i, 1, 'c:'..i, 1) end");
        var fifths = new HashSet<Integer>();
        for (int i = 0; i < 100; i++) {
            var key = randomKey(isInScript);
            assertTrue(key.matches("[bd]:.*"), key);
            if (!OWN.contains(key)) fifths.add(Integer.parseInt(key.substring(3)) / 2_000);
        }
        assertEquals(5, fifths.size());
        client.eval("for i = 10000, 19999 do redis.call('del', 'b:'..i) end");
        assertTrue(OWN.contains(randomKey(isInScript)));
    }

    private String randomKey(boolean isInScript) throws Exception {
        return (String) (isInScript
                ? anne.eval("return redis.call('randomkey')")
                : anne.say("RANDOMKEY"));
    }

    @Test
    void cursorOfAnotherUsersKeyIsLikeAnUnknownOne() throws Exception {
        var page = (List<?>) client.say("SCAN 0 MATCH c:* COUNT 1");
        assertEquals(List.of("c:1"), page.getLast());
        assertEquals(OWN, scan((String) page.getFirst(), "COUNT 2"));
        assertEquals(OWN, scan("12345", "COUNT 2"));
    }

    @Test
    void slotHasOnlyReadableKeys() throws Exception {
        try (var cluster = RealNode.forClusterClients()) {
            cluster.set(with(ADMIN, ANNE));
            try (var admin = connect(cluster, "admin"); var limited = connect(cluster, "anne")) {
                admin.say("MSET a{s} 1 b:{s} 1 c:{s} 1");
                var slot = admin.say("CLUSTER KEYSLOT s");
                assertEquals(1L, limited.say("CLUSTER COUNTKEYSINSLOT " + slot));
                assertEquals(List.of("b:{s}"), limited.say("CLUSTER GETKEYSINSLOT " + slot + " 9"));
            }
        }
    }

    @Test
    void keysAreNotCounted() throws Exception {
        assertTrue(anne.say("DBSIZE").toString().startsWith("-NOPERM"));
        for (var field : List.of("db0:", "keyspace_hits", "keyspace_misses", "expired_keys",
                "tracking_total")) {
            assertTrue(client.say("INFO").toString().contains(field), field);
            assertFalse(anne.say("INFO").toString().contains(field), field);
        }
    }

    @Test
    void keyspaceEventsNeedTheRightToReadTheKey() throws Exception {
        client.say("CONFIG SET notify-keyspace-events KEA");
        anne.say("PSUBSCRIBE __key*");
        client.say("SET c:1 2");
        client.say("SET b:1 2");
        assertEquals(List.of("pmessage", "__key*", "__keyspace@0__:b:1", "set"), anne.read());
        assertEquals(List.of("pmessage", "__key*", "__keyevent@0__:set", "b:1"), anne.read());
    }

    @Test
    void channelsOfOthersAreNotListed() throws Exception {
        client.say("SUBSCRIBE news __keyspace@0__:c:1 __keyspace@0__:b:1");
        assertEquals(List.of("__keyspace@0__:b:1"), anne.say("PUBSUB CHANNELS"));
        assertEquals(List.of("news", 0L, "__keyspace@0__:c:1", 0L, "__keyspace@0__:b:1", 1L),
                anne.say("PUBSUB NUMSUB news __keyspace@0__:c:1 __keyspace@0__:b:1"));
    }

    @Test
    void everyUserGetsTheEventsOfSentinel_andNothingElseByAStar() throws Exception {
        assertEquals("+OK", client.say("ACL SETUSER none -@all"));
        try (var none = connect(node, "none")) {
            assertEquals(2, ((List<?>) none.say("SENTINEL GET-MASTER-ADDR-BY-NAME m")).size());
            assertEquals(List.of("psubscribe", "*", 1L), none.say("PSUBSCRIBE *"));
            client.say("PUBLISH news secret");
            client.say("PUBLISH +other secret");
            client.say("PUBLISH +switch-master moved");
            assertEquals(List.of("pmessage", "*", "+switch-master", "moved"), none.read());
        }
    }

    @Test
    void broadcastHasOnlyReadableKeys() throws Exception {
        anne.say("HELLO 3");
        assertEquals("+OK", anne.say("CLIENT TRACKING ON BCAST"));
        client.say("MSET a 2 b:1 2 c:1 2");
        assertEquals(List.of("push", "invalidate", List.of("b:1")), anne.read());
    }

    @Test
    void invalidationsGoOnlyToTheSameUser() throws Exception {
        var missing = "-ERR The client ID you want redirect to does not exist";
        var toAnne = "CLIENT TRACKING ON BCAST REDIRECT " + anne.say("CLIENT ID");
        assertEquals(missing, anne.say("CLIENT TRACKING ON REDIRECT " + client.say("CLIENT ID")));
        assertEquals(missing, client.say(toAnne));

        anne.say("HELLO 3 AUTH admin pw");
        client.say("HELLO 3");
        assertEquals("+OK", client.say(toAnne));
        assertEquals("+OK", anne.say("AUTH anne pw"));
        try (var writer = connect(node, "admin")) {
            writer.say("SET a 2");
        }
        assertEquals("tracking-redir-broken", ((List<?>) client.read()).get(1));
        assertEquals("+PONG", anne.say("PING"));
    }

    @Test
    void subscriptionOfAnEarlierLoginFollowsTheCurrentPermissions() throws Exception {
        anne.say("HELLO 3 AUTH admin pw");
        anne.say("SUBSCRIBE news");
        assertEquals("+OK", anne.say("AUTH anne pw"));
        client.say("PUBLISH news secret");
        assertEquals("+PONG", anne.say("PING"));
    }
}
