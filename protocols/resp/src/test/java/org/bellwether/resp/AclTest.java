package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.bellwether.resp.UsersTest.ADMIN;
import static org.bellwether.resp.UsersTest.ANNE;
import static org.bellwether.resp.UsersTest.NO_KEY;
import static org.bellwether.resp.UsersTest.WRONG;
import static org.bellwether.resp.UsersTest.connect;
import static org.bellwether.resp.UsersTest.rule;
import static org.bellwether.resp.UsersTest.user;
import static org.bellwether.resp.UsersTest.with;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.User;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The `ACL` commands.
@Timeout(120)
class AclTest extends NodeFixture {
    private static final List<String> RULES = List.of("~*", "~k*", "~other*", "%R~k*", "%W~k*",
            "%R~*", "%W~*", "&*", "&k*", "resetkeys", "resetchannels", "+@all", "+@all", "-@all",
            "+@read", "-@read", "+@write", "-@write", "+@pubsub", "-@pubsub", "-@admin",
            "-@dangerous", "-keys", "-flushall", "+info", "+@connection", "+@hash",
            "+@scripting", "-@scripting");
    private static final List<String> RULES_OF_TYPES = List.of("~*", "+@all", "-@all", "+@read",
            "-@read", "+@write", "-@write", "-@dangerous", "+@hash", "-@hash", "+@list", "-@list",
            "+@set", "-@sortedset", "-@stream", "+@geo", "+sort", "-restore", "+swapdb");

    @BeforeEach
    void logIn() throws Exception {
        node.set(with(ADMIN, ANNE));
        assertEquals("+OK", client.say("AUTH admin pw"));
    }

    private void set(String nameAndRules) throws Exception {
        assertEquals("+OK", client.say("ACL SETUSER " + nameAndRules), nameAndRules);
    }

    /// Returns the rules that `ACL LIST` prints.
    private String listed(String name) throws Exception {
        var start = "user " + name + " ";
        return ((List<?>) client.say("ACL LIST")).stream().map(Object::toString)
                .filter(line -> line.startsWith(start)).findFirst().orElseThrow()
                .substring(start.length());
    }

    private User stored(String name) throws Exception {
        var settings = SecuritySettings.of(node.security());
        return Objects.requireNonNull(Objects.requireNonNull(settings).user(name));
    }

    @Test
    void newUserLogsIn_andIsOutWhenItsPasswordIsRemoved() throws Exception {
        set("app on >long-enough ~app:* &* +@all");
        try (var app = node.connect()) {
            assertEquals("+OK", app.say("AUTH app long-enough"));
            assertEquals("app", app.say("ACL WHOAMI"));
            assertEquals(1L, app.say("INCR app:n"));
            assertEquals(NO_KEY, app.say("GET other"));
            assertEquals("-NOPERM this user has no permissions to run the 'acl|setuser' command",
                    app.say("ACL SETUSER app ~*"));
            set("app -@write");
            assertEquals("-NOPERM this user has no permissions to run the 'incr' command",
                    app.say("INCR app:n"));
            set("app resetpass");
            app.assertEnded();
        }
    }

    @Test
    void passwordIsRemovedByItsTextItsDigestOrItsId() throws Exception {
        var digest = PasswordHash.digest("pw".getBytes(UTF_8));
        var id = listed("anne").split(" ", -1)[1].substring(1);
        for (var removal : List.of("<pw", "!" + digest, "!" + id)) {
            node.set(with(ADMIN, ANNE));
            set("anne #" + digest);
            assertEquals(ANNE, stored("anne"), "it has this password");
            set("anne " + removal);
            assertEquals(List.of(), stored("anne").passwords(), removal);
        }
        assertEquals("-ERR Error in ACL SETUSER modifier '<pw': The password you are trying to"
                + " remove from the user does not exist", client.say("ACL SETUSER admin <pw <pw"));
    }

    @Test
    void listedRulesCanBeGivenBack_andAreNoPassword() throws Exception {
        var odd = user("odd", rule(Permission.READ, "a b*\\x41\n"), rule(Permission.WRITE, "[é?"),
                rule(Permission.CHANNEL, "c"), rule(Permission.METRICS, ""));
        node.set(with(ADMIN, odd));
        var rules = listed("odd");
        set("odd reset " + rules);
        set("copy " + rules);
        assertEquals(odd, stored("odd"));
        assertEquals(odd.rules(), stored("copy").rules());
        try (var first = connect(node, "odd"); var second = connect(node, "copy")) {
            assertEquals("odd", first.say("ACL WHOAMI"));
            assertEquals("copy", second.say("ACL WHOAMI"));
            var id = rules.split(" ", -1)[1].substring(1);
            assertEquals(WRONG, first.say("AUTH odd " + id));
            assertEquals(2L, client.say("ACL DELUSER odd copy odd absent"));
            second.assertEnded();
            assertTrue(client.say("ACL SETUSER odd #" + id).toString().contains("no user"));
        }
    }

    private RespClient userWith(String rules) throws Exception {
        set("anne resetkeys resetchannels nocommands " + rules);
        return connect(node, "anne");
    }

    private static void assertAllowed(RespClient user, boolean isAllowed, String requests)
            throws IOException {
        for (var request : CommandPermissionsTest.split(requests)) {
            var reply = String.valueOf(user.say(request));
            assertEquals(isAllowed, !reply.startsWith("-"), request + ": " + reply);
            if (!isAllowed) assertTrue(reply.startsWith("-NOPERM"), request + ": " + reply);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';',
            textBlock = """
                    ~app:* +get +set; get app:1, set app:1 x, ping; get other, del app:1, hget app:1 f, info
                    ~* &* +@all -config -debug; set k 1, publish c m, slowlog len, acl list; config get port
                    ~app:* +@all -del; unlink app:1, client list; del app:1, monitor, config get port, acl list
                    %R~* +config|get +type; config get port, type k; config set timeout 0, get k
                    ~* +@string -@slow +set; get k, set k 1, incr n; mset k 1, hget k f
                    ~* +@all -client +client|id -multi; client id, get k; client list, client getname, multi
                    ~* +@all -@dangerous -del; get k, script exists x; script flush, function flush, del k
                    ~* +@connection +get; get k, client id; client kill id 1, client pause 1
                    ~celery ~*:jobs &room-? +@all; get celery, set a:jobs 1, publish room-1 m; get celery2, get jobs, publish room-10 m, dbsize
                    """)
    void rulesOfRedisDecide(String rules, String allowed, String refused) throws Exception {
        try (var anne = userWith(rules)) {
            assertAllowed(anne, true, allowed);
            assertAllowed(anne, false, refused);
        }
        var before = stored("anne");
        set("anne reset " + listed("anne"));
        assertEquals(before, stored("anne"));
    }

    @Test
    void userThatMayOnlyPublishHearsOnlySentinel() throws Exception {
        try (var anne = userWith("&* +publish")) {
            anne.say("PSUBSCRIBE *");
            client.say("PUBLISH secrets x");
            client.say("PUBLISH +sdown x");
            assertEquals(List.of("pmessage", "*", "+sdown", "x"), anne.read());
        }
    }

    @Test
    void userWithPatternsSeesOnlyItsKeysAndItsConnections() throws Exception {
        client.say("MSET a:jobs 1 a:secret 1 celery 1 celery2 1 z:jobs 1");
        try (var anne = userWith("~celery ~*:jobs +@all")) {
            assertEquals(List.of("a:jobs", "celery", "z:jobs"), anne.say("KEYS *"));
            assertEquals(List.of("celery"), anne.say("KEYS celery*"));
            var clients = anne.say("CLIENT LIST").toString();
            assertTrue(clients.contains("user=anne") && !clients.contains("user=admin"), clients);
            anne.say("GET a:secret");
            anne.say("GET a:secret");
            anne.say("AUTH anne wrong-password");
        }
        var log = client.say("ACL LOG").toString();
        assertTrue(
                log.matches("(?s).*reason, auth, context, toplevel, object, AUTH, username, anne.*"
                        + "count, 2, reason, key, context, toplevel, object, a:secret, username, anne.*"),
                log);
        assertFalse(log.contains("wrong-password"), log);
    }

    @Test
    void ruleThatCannotBeHonouredIsNamed_andNothingChanges() throws Exception {
        for (var refused : List.of("nopass", "~", "+nothing", "+get|key", "(~a*)")) {
            var reply = client.say("ACL SETUSER anne off " + refused).toString();
            assertTrue(reply.startsWith("-ERR Error in ACL SETUSER modifier '" + refused + "': "),
                    reply);
        }
        assertEquals("-ERR Error in ACL SETUSER modifier '>...': A password has at least 8"
                + " characters", client.say("ACL SETUSER anne >short"));
        assertEquals(ANNE, stored("anne"));
        assertTrue(client.say("ACL SETUSER a:b").toString().startsWith("-ERR the name of a user"));
        for (var last : List.of("ACL SETUSER admin off", "ACL DELUSER admin"))
            assertEquals("-ERR the cluster would have no administrator left", client.say(last));
    }

    @Test
    void administratorNeedsAllKeys() throws Exception {
        set("anne +@all");
        assertFalse(stored("anne").isAdmin());
        set("anne allkeys");
        assertTrue(stored("anne").isAdmin());
        try (var anne = connect(node, "anne")) {
            assertEquals(List.of("admin", "anne"), anne.say("ACL USERS"));
            assertEquals(UsersTest.NO_CHANNEL, anne.say("PUBLISH other m"));
            set("anne -@dangerous");
            for (var line : List.of("ACL USERS", "KEYS *", "FLUSHALL", "INFO"))
                assertTrue(anne.say(line).toString().startsWith("-NOPERM"), line);
        }
    }

    @Test
    void typeWithOnlyOneHalfIsListedInFull() throws Exception {
        for (var rules : List.of("+@hash -@write", "+@hash +@geo -@read +@list",
                "+@all -@hash +@read -@set -keys", "+@all -@list +@write",
                "+@read +@stream -@set")) {
            set("a reset " + rules);
            set("b reset " + listed("a"));
            assertEquals(stored("a").aclRules(), stored("b").aclRules(), rules);
        }
    }

    @Test
    void clusterWithoutUsersHasDefault() throws Exception {
        try (var open = new RealNode(); var anybody = open.connect()) {
            assertEquals(List.of("user default on nopass ~* &* +@all"), anybody.say("ACL LIST"));
            assertTrue(anybody.say("ACL SETUSER app on").toString().contains("`bell secure`"));
            assertEquals(64, anybody.say("ACL GENPASS").toString().length());
            assertTrue(anybody.say("ACL GENPASS 9").toString().matches("[0-9a-f]{3}"));
        }
    }

    private static void expectSame(RespClient theirs, RespClient ours, String requests)
            throws Exception {
        for (var protocol : List.of("2", "3")) {
            theirs.say("HELLO " + protocol);
            ours.say("HELLO " + protocol);
            // A node always checks payloads, and has no flag for that.
            assertAll(CommandPermissionsTest.split(requests).stream()
                    .map(request -> () -> assertEquals(
                            theirs.say("ACL " + request).toString()
                                    .replaceAll(",? sanitize-payload", ""),
                            ours.say("ACL " + request).toString(), request)));
        }
    }

    @Test
    @NeedsRedis
    void repliesAreThoseOfRedis(@TempDir Path dir) throws Exception {
        try (var redis = new RealRedis(dir);
                var theirs = redis.connect();
                var open = new RealNode();
                var anybody = open.connect()) {
            expectSame(theirs, anybody,
                    """
                            whoami, users, list, getuser default, getuser x, deluser default, deluser x, cat,
                            cat x, cat a b, genpass 0, genpass 4097, genpass x, genpass 1 2, log, log 1,
                            log x, log reset, log 1 2, dryrun default get k, dryrun x get k,
                            dryrun default x, dryrun default get, dryrun default config x, x, setuser""");
            expectSame(theirs, client, """
                    setuser a, getuser a, setuser a x, setuser a +@x, setuser a +x, setuser a #1,
                    setuser a !1, setuser a %X~k*, setuser a %~k*, setuser a ~* ~k*,
                    setuser a &* &k*, setuser a ON ~k* %r~r* %W~w* %R~b* %W~b* &k* &c* +@READ,
                    getuser a, dryrun a get k, dryrun a mget k x, dryrun a set k v,
                    dryrun a publish k m, dryrun a config get x, setuser a +@write +@pubsub,
                    dryrun a publish x m, dryrun a subscribe k x, dryrun a incr w,
                    dryrun a copy r x, dryrun a set w v, setuser a +@all -@dangerous, getuser a,
                    setuser a allkeys allchannels allcommands, getuser a,
                    setuser a off resetkeys resetchannels nocommands, getuser a, deluser a a x""");
        }
    }

    /// Returns the requests that need a right here.
    private static List<String> guardedRequests() {
        var requests = new ArrayList<>(List.of("flushall", "flushdb", "dbsize", "keys *", "info",
                "scan 0", "swapdb 0 1", "sort k", "sort_ro k", "restore k 0 x", "llen k",
                "sadd k m", "zcard k", "xlen k", "geopos k", "config get x", "acl list", "eval x 0",
                "fcall_ro f 0", "script load x"));
        for (var needed : List.of(Set.of(Permission.READ), Set.of(Permission.WRITE),
                Set.of(Permission.CHANNEL),
                Set.of(Permission.READ, Permission.WRITE))) {
            requests.addAll(CommandPermissionsTest
                    .split(Objects.requireNonNull(CommandPermissionsTest.REQUESTS.get(needed))));
        }
        // Redis 7.4 lacks the first seven. `GETEX` without an option only reads here, and `WATCH` needs no category.
        requests.removeIf(each -> each
                .matches(
                        "delex.*|delifeq.*|.*ifeq.*|msetex.*|digest.*|increx.*|object revision.*|getex k|watch.*"));
        return requests;
    }

    private static boolean allows(RespClient server, String request) throws Exception {
        return server.say("ACL DRYRUN a " + request).equals("+OK");
    }

    @Test
    @NeedsRedis
    void usualRulesAllowWhatRedisAllows(@TempDir Path dir) throws Exception {
        try (var redis = new RealRedis(dir); var theirs = redis.connect()) {
            for (var rules : List.of("~k* &k* +@all -@dangerous", "+@read ~k*", "+@write ~k*",
                    "+@all ~* &*", "~* +@all", "+@pubsub &*", "~* +@all -@write -@admin",
                    "~* -@dangerous +@read +@write", "+@all -@admin -flushall -keys allkeys",
                    "~* +@all -@scripting", "~k* +@read +@write +@scripting",
                    "~k* +@hash +@list", "~* +@all -@admin -@set", "~k* +@hash -@write")) {
                for (var each : ("reset " + rules).split(" ", -1)) {
                    theirs.say("ACL SETUSER a " + each);
                    set("a " + each);
                }
                for (var request : guardedRequests()) {
                    // Redis lets these touch keys outside the patterns.
                    if (request.matches("flush.*|dbsize|swapdb.*") && rules.contains("~k*"))
                        continue;
                    assertEquals(allows(theirs, request), allows(client, request),
                            request + " with " + rules);
                }
            }
        }
    }

    @Test
    @NeedsRedis
    void randomRulesAllowNoMoreThanRedis_andAreListedInFull(@TempDir Path dir) throws Exception {
        tryRandomRules(dir, RULES, 150);
    }

    @Test
    @NeedsRedis
    void randomRulesOfTypesAllowNoMoreThanRedis(@TempDir Path dir) throws Exception {
        tryRandomRules(dir, RULES_OF_TYPES, Integer.getInteger("bellwether.acl.rules", 30));
    }

    private void tryRandomRules(Path dir, List<String> choices, int count) throws Exception {
        var random = new Random(1);
        var requests = guardedRequests();
        try (var redis = new RealRedis(dir); var theirs = redis.connect()) {
            for (int i = 0; i < count; i++) {
                var change = "ACL SETUSER a " + choices.get(random.nextInt(choices.size()));
                if (client.say(change).equals("+OK")) assertEquals("+OK", theirs.say(change));
                var rules = listed("a");
                set("b reset " + rules);
                assertEquals(stored("a").aclRules().commands(), stored("b").aclRules().commands());
                assertEquals(rules, listed("b"));
                for (var request : requests) {
                    if (allows(client, request))
                        assertTrue(allows(theirs, request), request + " with " + rules);
                }
            }
        }
    }
}
