package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.resp.NeedsRedis;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `PFCOUNT` of one key changes the value in Redis. Tests that compare bytes therefore count a key together with a missing one.
@NeedsRedis
class HyperLogLogDifferentialTest extends CollectionDifferential {
    private static final String CORRUPT = "-INVALIDOBJ Corrupted HLL object detected";
    private static final String STALE_COUNT = "\0\0\0\0\0\0\0\u0080";
    private static final String SPARSE_HEADER = "HYLL\1\0\0\0" + STALE_COUNT;

    @Override
    boolean includes(DocumentedCommand command) {
        return List.of("pfadd", "pfcount", "pfmerge").contains(command.name());
    }

    @Override
    List<String> setUp() {
        return List.of(oneOf(List.of("SADD k2 a", "PFADD k2 x y z")));
    }

    @Override
    boolean areAlike(List<String> request, Object theirReply, Object ourReply) {
        // Redis remembers that a string was changed in place.
        if (request.getFirst().equals("OBJECT")) return theirReply.equals("raw");
        return withoutCachedCount(theirReply).equals(withoutCachedCount(ourReply))
                && request.getLast().startsWith("k");
    }

    private static String withoutCachedCount(Object reply) {
        return reply.toString().replaceAll("(?s)(HYLL.{4}).{8}", "$1");
    }

    @Test
    void valuesHaveTheBytesOfRedisWhileTheyGrowAndMerge() throws IOException {
        growAndMerge(1, 6, 600);
    }

    @Test
    @Tag("long")
    void manyValuesHaveTheBytesOfRedis() throws IOException {
        for (int seed = 0; seed < 20; seed++)
            growAndMerge(seed, 60, 80);
        growAndMerge(1, 60, 10_000);
    }

    private void growAndMerge(long seed, int rounds, int elementsMax) throws IOException {
        reset(2);
        random = new SplittableRandom(seed);
        for (int i = 0; i < rounds; i++) {
            add("a", random.nextInt(elementsMax));
            add("b", random.nextInt(elementsMax / 4));
            assertSame("PFMERGE", "c", "a", "b");
            assertSame("DEL", "d");
            assertSame("PFMERGE", "d", "b", "c");
            for (var key : List.of("a", "b", "c", "d")) {
                assertSame("GET", key);
                assertSame("PFCOUNT", key, "none");
            }
        }
        assertSame("PFCOUNT", "c");
    }

    private void add(String key, int elements) throws IOException {
        var request = new ArrayList<>(List.of("PFADD", key));
        for (int i = 0; i < elements; i++)
            request.add("\u00e9".repeat(random.nextInt(12)) + random.nextInt());
        assertSame(request.toArray(String[]::new));
    }

    @Test
    void countChangesNothingAndUsesTheCountThatRedisHasCached() throws IOException {
        reset(2);
        assertSame("PFADD", "a", "x", "y");
        var before = ours.say("GET a");
        assertSame("PFCOUNT", "a");
        assertEquals(before, ours.say("GET a"));
        assertSame("SET", "a", (String) theirs.say("GET a"), "EX", "999");
        for (var line : List.of("PFCOUNT a", "PFADD a z", "GET a", "PFCOUNT a", "PERSIST a"))
            assertSame(line.split(" ", -1));
    }

    @Test
    void dumpsOfSparseAndDenseValuesMoveInBothDirections() throws IOException {
        for (int elements : List.of(20, 2_000)) {
            reset(2);
            add("a", elements);
            var theirDump = (String) theirs.say("DUMP a");
            assertEquals("+OK", theirs.call("RESTORE", "b", "0", (String) ours.say("DUMP a")));
            assertEquals("+OK", ours.call("RESTORE", "b", "0", theirDump));
            add("b", 10);
            assertSame("GET", "b");
            assertSame("PFCOUNT", "b");
        }
    }

    @Test
    void forgedRegistersCountAsInRedis() throws IOException {
        reset(2);
        // Four registers of 63, of 51, of 50, and of different ranks.
        for (var four : List.of("\u00ff\u00ff\u00ff", "\u00f3<\u00cf", "\u00b2,\u00cb", "3ab")) {
            assertSame("SET", "a", "HYLL\0\0\0\0" + STALE_COUNT + four.repeat(4096));
            assertSame("PFCOUNT", "a");
        }
    }

    @Test
    void runsBeyondTheLastRegisterAreRefused() throws IOException {
        reset(2);
        // The runs of the longer value add up to more than 31 bits.
        for (int runs : List.of(2, 140_000)) {
            ours.call("SET", "a", SPARSE_HEADER + "\u007f\u00ff".repeat(runs) + "\u0080");
            for (var line : List.of("PFCOUNT a", "PFCOUNT a b", "PFMERGE b a", "PFMERGE a"))
                assertEquals(CORRUPT, ours.say(line));
        }
        assertEquals(CORRUPT, ours.say("PFADD a x"));
    }

    @Test
    void corruptValuesGetTheRepliesOfRedis() throws IOException {
        corrupt(1, 20);
    }

    @Test
    @Tag("long")
    void manyCorruptValuesGetTheRepliesOfRedis() throws IOException {
        for (int seed = 2; seed < 50; seed++)
            corrupt(seed, 100);
    }

    private void corrupt(long seed, int rounds) throws IOException {
        reset(2);
        random = new SplittableRandom(seed);
        add("whole", oneOf(List.of(0, 3, 30, 300, 1_640, 3_000)));
        var whole = (String) theirs.say("GET whole");
        for (int i = 0; i < rounds; i++) {
            assertSame("SET", "a", corrupted(whole));
            assertSame("PFCOUNT", "a");
            var value = (String) ours.say("GET a");
            assertSame("SET", "a", value);
            // Redis overlooks some runs behind the last register when it merges or becomes dense.
            if (!isOverlong(value)) {
                assertSame("PFCOUNT", "whole", "a");
                assertSame("PFMERGE", oneOf(List.of("a", "b")), "whole", "a");
                assertSame("GET", "b");
            }
            if (isOverlong(value) && value.length() > 2_990) continue;
            for (int j = 0; j < 3; j++)
                add("a", 1);
            assertSame("GET", "a");
        }
    }

    /// Whether the runs of a sparse value cover all registers, and more follow.
    private static boolean isOverlong(String value) {
        int registers = 0;
        for (int at = 16; at < value.length() && value.charAt(4) == 1; at++) {
            if (registers == 16_384) return true;
            int first = value.charAt(at);
            if (first >= 0x40 && first < 0x80) {
                int second = ++at < value.length() ? value.charAt(at) : 0;
                registers += (first - 0x40) * 256 + second + 1;
            } else {
                registers += (first < 0x40 ? first : first % 4) + 1;
            }
        }
        return false;
    }

    private String corrupted(String whole) {
        var value = new StringBuilder(whole);
        for (int i = random.nextInt(3); i >= 0 && !value.isEmpty(); i--) {
            int end = random.nextInt(5) == 0 ? Math.min(18, value.length()) : value.length();
            int at = random.nextInt(end);
            char any = (char) random.nextInt(256);
            switch (random.nextInt(6)) {
                case 0 -> value.setLength(at);
                case 1 -> value.insert(at, any);
                case 2 -> value.append(any);
                case 3 -> value.setCharAt(at, (char) (value.charAt(at) ^ (1 << random.nextInt(8))));
                default -> value.setCharAt(at, any);
            }
        }
        return value.toString();
    }
}
