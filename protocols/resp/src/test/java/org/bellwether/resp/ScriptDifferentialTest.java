package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends the same scripts, and the same commands about them, to a node and to a real Redis. `docs/scripts.md` lists the accepted
/// differences.
@NeedsRedis
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ScriptDifferentialTest {
    private static final int SCRIPTS = Integer.getInteger("bellwether.scripts", 1_000);

    private RealRedis redis;
    private RealNode node;
    private RespPair pair;
    private final List<String> differences = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        redis = new RealRedis(dir);
        node = new RealNode();
        pair = new RespPair("client", redis.connect(),
                node.connect());
    }

    @AfterAll
    void stop() throws Exception {
        pair.close();
        node.close();
        redis.close();
    }

    private void begin(int protocol) throws IOException {
        differences.clear();
        pair.say(List.of("HELLO", Integer.toString(protocol)));
        pair.say(List.of("FLUSHALL"));
    }

    private void compare(String... words) throws IOException {
        var replies = pair.say(List.of(words));
        if (!replies.theirs().equals(replies.ours())) {
            differences.add(String.join(" ", words) + "\n  Redis: " + replies.theirs()
                    + "\n  ours:  " + replies.ours());
        }
    }

    private void assertNoDifferences(String context) {
        assertTrue(differences.isEmpty(), () -> context + "\n" + String.join("\n", differences));
    }

    /// Returns the lines of a file without the comment in its first line.
    private static List<String> lines(String file) throws IOException {
        try (var in = ScriptDifferentialTest.class.getResourceAsStream("/scripts/" + file)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), ISO_8859_1).lines().skip(1)
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void oneLinersHaveTheRepliesOfRedis(int protocol) throws IOException {
        begin(protocol);
        for (var script : lines("one-liners.lua"))
            compare("EVAL", script, "0");
        assertNoDifferences("one-liners.lua");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void commandsHaveTheRepliesOfRedis(int protocol) throws IOException {
        begin(protocol);
        for (var line : lines("conversation.txt"))
            compare(line.replace("\\n", "\n").split("\\|", -1));
        assertNoDifferences("conversation.txt");
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 2"})
    void generatedScriptsHaveTheRepliesOfRedis(int protocol, long seed) throws IOException {
        begin(protocol);
        var random = new Random(seed);
        var generator = new ScriptGenerator(random);
        for (int i = 0; i < SCRIPTS; i++) {
            boolean isInTransaction = random.nextInt(10) == 0;
            if (isInTransaction) compare("MULTI");
            compare(random.nextInt(8) == 0 ? "EVAL_RO" : "EVAL", generator.next(), "2", "a", "d",
                    "5", "five");
            compare("MGET", "a", "b", "c", "d");
            if (isInTransaction) compare("EXEC");
            assertNoDifferences("seed " + seed + ", script " + i);
        }
    }

    /// Redis compresses the long library.
    @Test
    void librariesMoveBothWaysWithDumpAndRestore() throws IOException {
        begin(2);
        compare("FUNCTION", "FLUSH");
        for (int repeats : new int[]{0, 10, 2_000}) {
            compare("FUNCTION", "LOAD",
                    "#!lua name=l%d\n%sredis.register_function('f%d',function() return %d end)"
                            .formatted(repeats, "-- comment\n".repeat(repeats), repeats, repeats));
        }
        var dumps = pair.say(List.of("FUNCTION", "DUMP"));
        for (var dump : List.of((String) dumps.theirs(), (String) dumps.ours())) {
            compare("FUNCTION", "FLUSH");
            compare("FUNCTION", "RESTORE", dump);
            compare("FUNCTION", "RESTORE", dump, "REPLACE");
            compare("FUNCTION", "RESTORE", dump, "FLUSH");
            compare("FUNCTION", "RESTORE", dump.substring(1));
            compare("FUNCTION", "LIST", "WITHCODE", "LIBRARYNAME", "l2000");
            compare("FCALL", "f10", "0");
            compare("FUNCTION", "DELETE", "l0");
            compare("FUNCTION", "DELETE", "l10");
            compare("FUNCTION", "RESTORE", dump, "APPEND");
            compare("FUNCTION", "STATS");
        }
        assertNoDifferences("dumps");
    }
}
