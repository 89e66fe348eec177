package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the commands on lists, and `SORT`, with those of Redis.
@NeedsRedis
class ListDifferentialTest extends CollectionDifferential {
    private static final List<String> ELEMENTS = List.of("1", "1", "2", "10", "-7", "1.0", "", "a");
    private static final List<String> PATTERNS = List.of("#", "w*", "w*", "h*->f", "h*->", "h*",
            "w*->f", "*", "nosort");
    private static final String MIN = Long.toString(Long.MIN_VALUE);
    private static final String MAX = Long.toString(Long.MAX_VALUE);

    @Override
    boolean includes(DocumentedCommand command) {
        return command.group().equals("list") || command.name().startsWith("sort");
    }

    @Override
    List<String> setUp() {
        return List.of("RPUSH k1 2 1 10 1 -7 2 1.0", "MSET w1 5 w2 3.5 w10 -1 wa text",
                "HSET h1 f 9", "HSET h2 f 8", "HSET h10 g 7");
    }

    @Override
    String value(String command, Parameter parameter) {
        if (parameter.name().equals("timeout")) return oneOf(List.of("0", "1", "0.01"));
        return switch (parameter.type()) {
            case "string" -> oneOf(command.startsWith("sort") ? PATTERNS : ELEMENTS);
            case "pattern" -> oneOf(PATTERNS);
            case "integer" -> random.nextInt(12) == 0
                    ? oneOf(List.of(MIN, MAX))
                    : super.value(command, parameter);
            default -> super.value(command, parameter);
        };
    }

    /// With `BY`, `ALPHA` and `LIMIT`, Redis orders equal weights by chance. Its `LSET` takes the
    /// extreme indexes for small ones.
    @Override
    @Nullable
    List<String> adjusted(List<String> request) {
        if (request.getFirst().equals("lset") && String.join(" ", request).matches(".*[0-9]{19}.*"))
            return null;
        return request.containsAll(List.of("BY", "ALPHA", "LIMIT")) ? null : request;
    }

    private void same(String... lines) throws IOException {
        for (var line : lines)
            assertSame(line.split(" ", -1));
    }

    /// kvrocks#314
    @Test
    void trimKeepsOtherElementsAndRemovalFindsRepeatedOnes() throws IOException {
        reset(2);
        same("RPUSH l a a b a a c a b a", "LTRIM l 1 -2", "LRANGE l 0 -1", "LREM l -2 a",
                "LRANGE l 0 -1", "LREM l 0 a", "LRANGE l 0 -1", "LTRIM l 0 -1", "LTRIM l 1 0");
    }

    /// kvrocks#170
    @Test
    void moveToAnotherTypePopsNothing() throws IOException {
        reset(2);
        same("RPUSH l a", "SET text a", "RPOPLPUSH l text", "LRANGE l 0 -1");
    }

    @Test
    void rotationOfOneElementKeepsTheExpiryTime() throws IOException {
        reset(2);
        same("RPUSH l a", "EXPIREAT l 9999999999", "RPOPLPUSH l l", "EXPIRETIME l");
    }

    @Test
    void timeoutsAreCheckedAsInRedis() throws IOException {
        reset(2);
        for (var timeout : List.of("inf", "-inf", "nan", "1e15", "9.223372e15", "9.223372036e15",
                "1e16", "1e5000", "-0.0001", "-0.001", "-0.002", "-1", ".5", "+1", " 1", "", MAX))
            assertSame("BLPOP", "absent", timeout);
        clearRangeError();
    }

    /// `SORT` in Redis fails while `errno` is left from a number out of range. A timeout clears it.
    private void clearRangeError() throws IOException {
        same("BLPOP absent 0");
    }

    @Test
    void sortParsesWeightsAsRedisDoes() throws IOException {
        reset(2);
        for (var weight : List.of("", " 2", "2 ", " ", "-0", "inf", "nan", "0x10", "1e400",
                "1e-400", "1e-310", "2\0x", "+.5")) {
            assertSame("RPUSH", "l", "1", weight, "0");
            same("SORT l", "SORT l DESC", "DEL l");
            clearRangeError();
        }
    }

    @Test
    void sortTakesSetsAndSortedSets() throws IOException {
        reset(3);
        same("SADD numbers 10 2 1", "SADD words b 10 a 2", "ZADD z 1 10 2 1 3 2",
                "MSET w1 5 w2 3.5 w10 -1", "HSET h f 1", "SORT h", "SORT numbers BY nosort DESC",
                "SORT words", "SORT words ALPHA DESC", "SORT words BY w*");
        for (var key : List.of("numbers", "words", "z")) {
            for (var options : List.of("BY nosort", "BY nosort DESC LIMIT 1 5", "ALPHA LIMIT 1 1",
                    "BY w* DESC GET # GET w*", "BY w* BY nosort LIMIT 9 1"))
                same("SORT " + key + " " + options + " STORE l", "LRANGE l 0 -1");
        }
        same("SORT z BY nosort DESC LIMIT 0 2", "SORT z STORE z", "TYPE z");
    }

    @Test
    void listOfSeveralBlocksBehavesAsInRedis() throws IOException {
        changeLongList(300, 30);
    }

    @Test
    @Tag("long")
    void listOfSeveralLevelsBehavesAsInRedis() throws IOException {
        changeLongList(20_000, 500);
    }

    private void changeLongList(int size, int rounds) throws IOException {
        reset(2);
        random = new SplittableRandom(size);
        for (int i = 0; i < 10; i++)
            pushElements(size / 10);
        for (int i = 0; i < rounds; i++) {
            int index = random.nextInt(-size, size);
            int count = random.nextInt(size / 50);
            same(oneOf(List.of("LINDEX l " + index, "LSET l " + index + " " + element(),
                    "LRANGE l " + index + " " + (index + 40), "LPOP l " + count, "RPOP l " + count,
                    "LINSERT l AFTER " + element() + " " + element(), "LMOVE l l LEFT RIGHT",
                    "LREM l " + random.nextInt(-9, 9) + " " + element(),
                    "LPOS l " + element() + " RANK -2 COUNT 9", "LTRIM l " + count + " -9")));
            if (i % 5 == 0) pushElements(size / 50);
        }
        same("LRANGE l 0 -1", "SORT l ALPHA LIMIT 50 50");
    }

    private void pushElements(int count) throws IOException {
        var request = new ArrayList<>(List.of(oneOf(List.of("LPUSH", "RPUSH")), "l"));
        for (int i = 0; i < count; i++)
            request.add(element());
        assertSame(request.toArray(String[]::new));
    }

    private String element() {
        int number = random.nextInt(200);
        return number + "x".repeat(number == 0 ? 3_000 : number % 40);
    }

    @Test
    @Tag("long")
    void sortHasRoomForTheDocumentedSizes() throws IOException {
        reset(2);
        for (var options : List.of("BY w*", "ALPHA")) {
            var request = new StringBuilder("RPUSH l");
            for (int i = 0; i < 10_000; i++)
                request.append(String.format(" %020d", random.nextInt(1 << 30)));
            same(request.toString(), "SORT l " + options + " STORE sorted", "LRANGE sorted 0 -1");
        }
    }

    @Test
    @Tag("long")
    void sortThatStoresTooMuchChangesNothing() throws IOException {
        reset(2);
        same("RPUSH l" + " 1".repeat(1_000), "SET w1 " + "x".repeat(1 << 20), "SET target old");
        var reply = String.valueOf(ours.say("SORT l GET w* STORE target"));
        assertTrue(reply.contains("over the limit"), reply);
        assertEquals("old", ours.say("GET target"));
    }
}
