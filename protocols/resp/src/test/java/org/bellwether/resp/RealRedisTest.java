package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.bellwether.machine.number.LongDouble;
import org.bellwether.redis.glob.Glob;
import org.bellwether.resp.commands.CommandCommandTest;
import org.bellwether.resp.commands.CommandTableTest;
import org.bellwether.resp.protocol.Conversation;
import org.bellwether.resp.protocol.MissingCommands;
import org.bellwether.resp.session.ServedCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Compares replies with those of a real Redis, if one is installed. `docs/redis-compatibility.md` lists the accepted
/// differences.
@NeedsRedis
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RealRedisTest {
    /// Commands that are newer than Redis 7.4, or our own.
    private static final Set<String> NOT_IN_REDIS_7_4 = Set.of("client|reads", "delex", "delifeq",
            "hgetdel", "hgetex", "hsetex", "digest", "increx", "msetex", "object|revision",
            "xackdel", "xcfgset", "xdelex", "xidmprecord", "xnack", "xrestore");
    private static final String OF_OTHER_PROGRAMS = "(sentinel|import)(\\|.*)?";
    /// Redis explains the flags of their keys in prose, which clients do not use.
    private static final Set<String> WITHOUT_NOTES = Set.of("bitfield", "pfcount", "sort",
            "sort_ro", "xadd");

    private RealRedis redis;
    private RespClient client;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        redis = new RealRedis(dir);
        client = redis.connect();
        say("HELLO", "3");
    }

    @AfterAll
    void stop() throws Exception {
        client.close();
        redis.close();
    }

    private Object say(String... words) throws IOException {
        return client.send(words).read();
    }

    /// Ignores the subcommands that only Redis has, and the random order of its tables.
    @Test
    void infoOfEveryCommand() throws IOException {
        var checks = new ArrayList<Executable>();
        for (var command : CommandTableTest.everything()) {
            var name = command.name();
            // With one shard, a sharded channel needs no slot.
            if (NOT_IN_REDIS_7_4.contains(name)
                    || name.matches(OF_OTHER_PROGRAMS + "|s(publish|subscribe|unsubscribe)"))
                continue;
            var theirs = withOurSubcommands(say("COMMAND", "INFO", name), command);
            var ours = withOurSubcommands(CommandCommandTest.read(true, "COMMAND INFO " + name),
                    command);
            if (WITHOUT_NOTES.contains(name))
                theirs = theirs.replaceAll("notes, .*?, flags", "flags");
            // Redis 8 has dropped this flag.
            if (name.matches("hp?expire(at)?")) theirs = theirs.replace(", +denyoom", "");
            // Users with `-@blocking` may send these here.
            if (name.startsWith("wait")) theirs = theirs.replaceAll(", \\+@?blocking", "");
            checks.add(equality(theirs, ours, name));
        }
        assertTrue(checks.size() > 100, "only " + checks.size());
        assertAll(checks);
    }

    private static Executable equality(Object theirs, Object ours, String what) {
        return () -> assertEquals(theirs, ours, what);
    }

    @Test
    void eachCommandOfRedisWorksOrHasAdviceAndStandsInTheManual() throws IOException {
        var missing = new TreeSet<String>();
        ((List<?>) say("COMMAND", "LIST")).forEach(name -> missing.add((String) name));
        CommandTableTest.everything().forEach(command -> missing.remove(command.name()));
        assertEquals(MissingCommands.names(), missing);
        var manual = Files.readString(Path.of("../../docs/redis-compatibility.md"));
        var list = manual.substring(manual.indexOf("### Missing commands"),
                manual.indexOf("## Errors"));
        for (var name : missing) {
            var word = name.substring(name.indexOf('|') + 1).toUpperCase(Locale.ROOT);
            assertTrue(list.contains(word + "`"), name);
        }
    }

    private static String withOurSubcommands(Object reply, ServedCommand command) {
        var info = (List<?>) ((List<?>) reply).getFirst();
        var text = new ArrayList<Object>(info.subList(0, 9));
        ((List<?>) info.get(9)).stream().filter(each -> each instanceof List<?> row
                && !NOT_IN_REDIS_7_4.contains(row.getFirst())
                && command.subcommands().list().stream()
                        .anyMatch(own -> own.name().equals(row.getFirst())))
                .map(Object::toString).sorted(Comparator.naturalOrder()).forEach(text::add);
        return text.toString();
    }

    @Test
    void docsOfEveryCommandAgreeOnFacts() throws IOException {
        var checks = new ArrayList<Executable>();
        for (var command : CommandTableTest.everything()) {
            var name = command.name();
            if (NOT_IN_REDIS_7_4.contains(name) || name.matches(OF_OTHER_PROGRAMS)) continue;
            for (var field : List.of("since", "group", "doc_flags", "deprecated_since",
                    "replaced_by")) {
                // Only Redis hides this command from its help.
                if (name.equals("replconf") && field.equals("doc_flags")) continue;
                checks.add(equality(field(say("COMMAND", "DOCS", name), field),
                        field(CommandCommandTest.read(true, "COMMAND DOCS " + name), field),
                        name + " " + field));
            }
        }
        assertAll(checks);
    }

    private static Object field(Object reply, String name) {
        var docs = (List<?>) ((List<?>) reply).get(2);
        int at = docs.indexOf(name);
        return at < 0 ? "none" : docs.get(at + 1);
    }

    @Test
    void repliesOfCommand() throws IOException {
        for (var line : List.of("COMMAND INFO nope", "COMMAND INFO get|x client|id",
                "COMMAND DOCS nope", "COMMAND LIST FILTERBY PATTERN getd*",
                "COMMAND LIST FILTERBY foo bar", "COMMAND LIST foo",
                "COMMAND LIST FILTERBY MODULE", "COMMAND LIST FILTERBY ACLCAT nope",
                "COMMAND GETKEYS ping", "COMMAND GETKEYS nope x", "COMMAND GETKEYS get",
                "COMMAND GETKEYS mset a 1 b 2", "COMMAND GETKEYS mset a 1 b",
                "COMMAND GETKEYS client id", "COMMAND GETKEYS client nope",
                "COMMAND GETKEYS sort a by b get store store d store e",
                "COMMAND GETKEYS sort a store",
                "COMMAND GETKEYS sort_ro a by x", "COMMAND GETKEYS xread count 1 streams a b 0 0",
                "COMMAND GETKEYS xreadgroup group streams streams streams a >",
                "COMMAND GETKEYS georadius a 1 1 1 m store b storedist c",
                "COMMAND GETKEYS zunionstore a 2 b c weights 1 2", "COMMAND GETKEYS xread a b c",
                "COMMAND GETKEYS lmpop x a left", "COMMAND GETKEYS blpop a b 0",
                "COMMAND GETKEYS bitop and a b c", "COMMAND GETKEYS xinfo stream a",
                "COMMAND GETKEYS eval x 0", "COMMAND GETKEYS eval x 5 a",
                "COMMAND GETKEYS get a b", "COMMAND GETKEYS copy a b", "COMMAND COUNT 1",
                "COMMAND nope", "CLIENT nope", "CLIENT", "foo", "foo a b", "GET", "SET k",
                "foo " + "x".repeat(200) + " y", "F".repeat(300), "client " + "x".repeat(200))) {
            assertEquals(say(line.split(" ", -1)), CommandCommandTest.read(true, line), line);
        }
    }

    /// Each error closes its connection.
    @Test
    void protocolErrors() throws IOException {
        for (var input : List.of("*\r\n", "*x\r\n", "*01\r\n", "*+1\r\n", "*-0\r\n",
                "*2147483648\r\n", "*9223372036854775808\r\n", "*1\r\nxPING\r\n", "*1\r\n\r\r\n",
                "*2\r\n$4\r\nPING\r\n:1\r\n", "*1\r\n\u00ff\r\n", "*1\r\n$\r\n",
                "*1\r\n$-1\r\n", "*1\r\n$01\r\n", "*1\r\n$536870913\r\n",
                "*1\r\n$9223372036854775807\r\n", "*1\r\n$18446744073709551620\r\n",
                "PING \"a\r\n", "PING 'a'b\r\n", "x".repeat(70_000))) {
            try (var own = new Socket(redis.address.host(), redis.address.port())) {
                own.getOutputStream().write(input.getBytes(ISO_8859_1));
                var theirs = new RespReader(own.getInputStream()).read();
                // Line ends in an error are replaced by spaces.
                var ours = Conversation.of(input).getLast().replace('\r', ' ');
                assertEquals(theirs, ours, input);
                assertEquals(-1, own.getInputStream().read(), input);
            }
        }
    }

    @Test
    void patterns() throws IOException {
        var random = new SplittableRandom(1);
        for (int round = 0; round < 5_000; round++) {
            var pattern = random(random, "ab*?[]^-\\", 8);
            var key = random(random, "ab^]-\\", 5);
            if (pattern.equals("*")) continue;
            say("FLUSHALL");
            say("SET", key, "v");
            var glob = Glob.compile(pattern.getBytes(ISO_8859_1));
            assertEquals(((List<?>) say("KEYS", pattern)).size() == 1,
                    glob != null && glob.matches(key.getBytes(ISO_8859_1)),
                    pattern + " on " + key);
        }
    }

    @Test
    void integersAndDecimals() throws IOException {
        var random = new SplittableRandom(2);
        for (int round = 0; round < 5_000; round++) {
            var one = number(random);
            var other = number(random);
            say("SET", "sum", one);
            assertEquals(say("INCRBYFLOAT", "sum", other), sum(one, other), one + " + " + other);
        }
    }

    private static String sum(String one, String other) {
        var first = LongDouble.parse(one.getBytes(ISO_8859_1));
        var second = LongDouble.parse(other.getBytes(ISO_8859_1));
        if (first == null || second == null) return "-ERR value is not a valid float";
        var sum = first.plus(second);
        return sum == null ? "-ERR increment would produce NaN or Infinity" : sum.toString();
    }

    private static String number(SplittableRandom random) {
        return switch (random.nextInt(6)) {
            case 0 -> Integer.toString(random.nextInt(-1000, 1000));
            case 1 -> Long.toString(random.nextLong());
            case 2 -> Double.toString(Double.longBitsToDouble(random.nextLong()));
            case 3 -> random.nextInt(100) + "." + random.nextLong(Long.MAX_VALUE);
            case 4 -> random.nextInt(10) + "e" + random.nextInt(-4960, 4960);
            default -> random(random, "0123456789.e-+", 8);
        };
    }

    private static String random(SplittableRandom random, String letters, int lengthMax) {
        var text = new StringBuilder();
        for (int left = random.nextInt(lengthMax + 1); left > 0; left--) {
            text.append(letters.charAt(random.nextInt(letters.length())));
        }
        return text.toString();
    }

    @Test
    void linesWithQuotes() throws IOException {
        var random = new SplittableRandom(3);
        for (int round = 0; round < 5_000; round++) {
            var line = "COMMAND GETKEYS MGET first " + random(random, "ab\"'\\ x4\tn", 13);
            var heard = Conversation.of(line + "\r\n").getFirst();
            // Such a line would close the connection.
            if (heard.startsWith("-")) continue;
            var words = heard.split("\\|", -1);
            assertEquals(List.of(words).subList(3, words.length), client.raw(line + "\r\n").read(),
                    line);
        }
    }
}
