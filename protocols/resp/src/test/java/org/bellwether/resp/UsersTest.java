package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.PortPassword;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.User;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.resp.config.RespConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Redis clients of a cluster with users. Where Redis has the same error, its text is expected.
@Timeout(120)
class UsersTest extends NodeFixture {
    static final String NO_KEY = "-NOPERM No permissions to access a key";
    static final String NO_CHANNEL = "-NOPERM No permissions to access a channel";
    static final String NO_AUTH = "-NOAUTH Authentication required.";
    static final String WRONG = "-WRONGPASS invalid username-password pair or user is disabled.";
    private static final SecuritySettings NO_USERS = new SecuritySettings(true,
            List.of(new Authority(Bytes.utf8("certificate"), Bytes.utf8("key"))), List.of(),
            List.of(), List.of());

    /// A user with the password `pw`.
    static User user(String name, Rule... rules) {
        return new User(name, true, List.of(quickHash(name, "pw")), List.of(rules));
    }

    /// Has one round, so that a check takes no time.
    static PasswordHash quickHash(String salt, String password) {
        var spec = new PBEKeySpec(PasswordHash.digest(password.getBytes(UTF_8)).toCharArray(),
                salt.getBytes(UTF_8), 1, 256);
        try {
            return new PasswordHash(Bytes.utf8(salt), 1, Bytes.wrap(SecretKeyFactory
                    .getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded()));
        } catch (GeneralSecurityException missing) {
            throw new AssertionError(missing);
        }
    }

    static RespClient connect(RealNode node, String user) throws Exception {
        var connected = node.connect();
        assertEquals("+OK", connected.say("AUTH " + user + " pw"));
        return connected;
    }

    static Rule rule(Permission permission, String prefix) {
        return new Rule(permission, Bytes.utf8(prefix));
    }

    static final User ADMIN = user("admin", Rule.ADMIN);
    static final User ANNE = user("anne", rule(Permission.READ, "app:"),
            rule(Permission.WRITE, "app:"), rule(Permission.CHANNEL, "news:"));

    static SecuritySettings with(User... users) {
        var settings = NO_USERS;
        for (var each : users)
            settings = settings.withUser(each);
        return settings;
    }

    @Override
    RealNode newNode() throws Exception {
        var secure = new RealNode();
        secure.set(with(ADMIN, ANNE));
        return secure;
    }

    private RespClient connect(String user) throws Exception {
        return connect(node, user);
    }

    @Test
    void clientMustLogIn() throws Exception {
        assertEquals(NO_AUTH, client.say("GET app:k"));
        assertEquals(WRONG, client.say("AUTH anne wrong"));
        assertEquals(WRONG, client.say("AUTH nobody pw"));
        assertEquals(WRONG, client.say("AUTH pw"), "there is no user named default");
        assertEquals(NO_AUTH, client.say("GET app:k"));
        assertEquals("+OK", client.say("AUTH anne pw"));
        assertEquals("+OK", client.say("SET app:k v"));
        assertEquals(WRONG, client.say("AUTH anne wrong"));
        assertEquals("v", client.say("GET app:k"), "the earlier login remains, as in Redis");
        assertEquals("+RESET", client.say("RESET"));
        assertEquals(NO_AUTH, client.say("GET app:k"));
        assertTrue(client.say("HELLO 3 AUTH anne pw").toString().contains("server"));
        assertEquals("v", client.say("GET app:k"));
    }

    /// The first check of a password runs on another thread, and larger requests are possible after it.
    @Test
    void requestsBehindAPasswordWaitInOrder() throws Exception {
        var value = "v".repeat(100_000);
        client.raw(RespClient.request("AUTH", "anne", "pw")
                + RespClient.request("SET", "app:k", value) + RespClient.request("STRLEN", "app:k"))
                .endOutput();
        assertEquals(List.of("+OK", "+OK", 100_000L),
                Arrays.asList(client.read(), client.read(), client.read()));
        client.assertEnded();
    }

    @Test
    void keysOutsideThePermissionsAreRefused() throws Exception {
        try (var anne = connect("anne"); var admin = connect("admin")) {
            assertEquals("+OK", admin.say("MSET app:k v other x"));
            assertEquals("v", anne.say("GET app:k"));
            for (var line : List.of("GET other", "MGET app:k other", "SET other v", "EXISTS other",
                    "DEL app:k other", "RENAME other app:k", "WATCH other", "TTL other"))
                assertEquals(NO_KEY, anne.say(line), line);
            assertEquals("x", admin.say("GET other"));
            assertEquals("-NOPERM this user has no permissions to run the 'config|get' command",
                    anne.say("CONFIG GET save"));
            assertEquals(NO_CHANNEL, anne.say("PUBLISH other m"));
            assertEquals(NO_CHANNEL, anne.say("SUBSCRIBE news:a other"));
            assertEquals(NO_CHANNEL, anne.say("PSUBSCRIBE news*"));
            assertEquals(0L, anne.say("PUBLISH news:a m"));
        }
    }

    @Test
    void transactionIsCheckedWhenACommandIsQueuedAndWhenItRuns() throws Exception {
        try (var anne = connect("anne")) {
            assertEquals("+OK", anne.say("MULTI"));
            assertEquals(NO_KEY, anne.say("GET other"));
            assertEquals("-EXECABORT Transaction discarded because of previous errors.",
                    anne.say("EXEC"));
            assertEquals("+OK", anne.say("MULTI"));
            assertEquals("+QUEUED", anne.say("SET app:k v"));
            assertEquals("+QUEUED", anne.say("SET app:2 v"));
            node.set(with(ADMIN, user("anne", rule(Permission.WRITE, "app:k"))));
            var replies = (List<?>) anne.say("EXEC");
            assertEquals("+OK", replies.getFirst());
            assertEquals("-NOPERM ACLs rules changed between the moment the transaction was"
                    + " accumulated and the EXEC call. This command is no longer allowed for the"
                    + " following reason: no permission to touch the specified keys",
                    replies.getLast());
        }
    }

    @Test
    void transactionFailsIfAWatchedKeyIsNotReadableAnyMore() throws Exception {
        try (var anne = connect("anne")) {
            assertEquals("+OK", anne.say("WATCH app:watched"));
            node.set(with(ADMIN, user("anne", rule(Permission.WRITE, "app:"))));
            anne.say("MULTI");
            anne.say("SET app:k v");
            assertEquals("-NOPERM this user may not read this key", anne.say("EXEC"));
        }
    }

    @Test
    void wrongPasswordsCountForTheirAddress() throws Exception {
        var from = new Socket();
        try {
            from.bind(new InetSocketAddress("127.0.0.2", 0));
        } catch (BindException oneAddress) {
            from.close();
            abort("this system has only one loopback address");
        }
        from.connect(new InetSocketAddress(node.address.host(), node.address.port()));
        try (var guesser = new RespClient(from)) {
            int guesses = 0;
            Object reply;
            do {
                reply = guesser.say("AUTH anne guess" + guesses);
            } while (reply.equals(WRONG) && ++guesses < 100);
            assertTrue(reply.toString().startsWith("-TRYAGAIN"), reply::toString);
            assertEquals("+OK", client.say("AUTH anne pw"));
        }
    }

    @Test
    void passwordOfThePortLogsInAsDefault() throws Exception {
        var config = new RespConfig(Consistency.LINEARIZABLE,
                new PortPassword(List.of(Bytes.utf8("secret"))), false);
        try (var port = new RealNode(config, RealNode.BOUNDS);
                var early = port.connect();
                var late = port.connect()) {
            assertEquals("+OK", early.say("AUTH secret"));
            port.set(with(ADMIN));
            assertEquals("+OK", late.say("AUTH secret"));
            for (var each : List.of(early, late)) {
                assertEquals("default", each.say("ACL WHOAMI"));
                assertEquals("+OK", each.say("SET other v"));
                assertEquals(0L, each.say("PUBLISH other m"));
                assertTrue(each.say("ACL LIST").toString().startsWith("-NOPERM"));
            }
            var limited = user("default", rule(Permission.READ, "app:"));
            port.set(with(ADMIN, limited));
            assertEquals(NO_KEY, early.say("GET other"));
            assertEquals("null", early.say("GET app:k"));
            port.set(with(ADMIN, limited.withEnabled(false)));
            early.assertEnded();
            try (var again = port.connect()) {
                assertEquals(WRONG, again.say("AUTH secret"));
            }
        }
    }

    @Test
    void fullPortClosesTheOldestClientThatHasNotLoggedIn() throws Exception {
        var usual = RealNode.BOUNDS;
        var bounds = new RespBounds(2, usual.pipelineMax(), usual.pipelineBytes(),
                usual.startedBytes(), usual.readsMax(), usual.unsentBytesMax(),
                usual.heldBytesMax(), usual.trackedBytesMax(), usual.silence(), usual.linger(),
                usual.authTimeout(), usual.timeout());
        try (var small = new RealNode(RespConfig.DEFAULT, bounds)) {
            small.set(with(ANNE));
            try (var first = connect(small, "anne"); var stranger = small.connect()) {
                assertEquals(NO_AUTH, stranger.say("PING"));
                try (var second = connect(small, "anne"); var third = small.connect()) {
                    stranger.assertEnded();
                    assertEquals("-ERR max number of clients reached", third.read());
                    assertEquals("+PONG", first.say("PING"));
                    assertEquals("+PONG", second.say("PING"));
                }
            }
        }
    }

    @Test
    void loginEndsWithTheUser() throws Exception {
        try (var anne = connect("anne"); var subscriber = connect("anne")) {
            subscriber.say("SUBSCRIBE news:a");
            node.set(with(ADMIN));
            anne.assertEnded();
            assertEquals(WRONG, client.say("AUTH anne pw"));
            subscriber.assertEnded();
        }
    }
}
