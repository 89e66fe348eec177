package org.bellwether.redis.zset;

import static org.bellwether.redis.Calls.numbered;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.machine.LeadingMachine;
import org.bellwether.redis.EventNames;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The removal of a large range leaves stale entries, which no command may show.
class RangeRemovalTest {
    private static final Bytes KEY = Bytes.utf8("z");

    private final LeadingMachine node = new LeadingMachine();
    private final EventNames heard = new EventNames(node.machine);

    private void expect(Object reply, String line) {
        assertEquals(reply.toString(), node.say(line), line);
    }

    private void fill(int count) {
        for (int i = 0; i < count; i += 500)
            expect(500, "ZADD z " + numbered("# m#", i, i + 500));
    }

    private long rows() {
        return node.tables.metadata().keys();
    }

    @Test
    void removedMembersAreAbsentBeforeTheSweep() {
        fill(2500);
        expect(2497, "ZREMRANGEBYSCORE z 1 2497");
        expect(3, "ZCARD z");
        expect("0 null 2498", "ZMSCORE z m0 m1 m2498");
        expect("null", "ZRANK z m7");
        expect(0, "ZREM z m7");
        expect(0, "ZADD z XX CH 1 m7");
        expect(5, "ZINCRBY z 5 m7");
        expect(1, "ZADD z NX 8 m8");
        expect("m0 m7 m8 m2498 m2499", "ZRANGE z 0 -1");
        expect(2, "ZRANK z m8");
        expect("0 m8 8", "ZSCAN z 0 COUNT 9999 MATCH m8*");
        node.write(new Command.Copy(KEY, Bytes.utf8("copy"), true));
        node.write(new Command.Rename(KEY, Bytes.utf8("moved"), true));

        heard.take();
        var revision = node.machine.revision();
        assertTrue(node.tickUntilIdle() > 0);
        assertEquals(revision, node.machine.revision(), "a sweep is no change");
        assertEquals("", heard.take());
        expect("0 5 8 null", "ZMSCORE copy m0 m7 m8 m9");
        expect(5, "ZCARD moved");
        assertTrue(rows() < 10, rows() + " rows");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ZREM z m0 m1 m0", "ZPOPMIN z", "ZREMRANGEBYRANK z 0 0"})
    void staleEntriesGoWithTheLastMember(String removal) {
        fill(2500);
        expect(2499, "ZREMRANGEBYRANK z 1 -1");
        heard.take();
        node.say(removal);
        assertTrue(heard.take().endsWith(" del"));
        node.tickUntilIdle();
        assertEquals(1, rows(), "only the catalog");
    }

    @Test
    @Tag("long")
    void addingAllRemovedMembersAgainEndsTheTimer() {
        fill(3000);
        expect(2500, "ZREMRANGEBYRANK z 0 2499");
        fill(2500);
        node.pass(0);
        node.pass(0);
        assertFalse(node.tick());
        expect(3000, "ZCARD z");
    }

    @Test
    @Tag("long")
    void halfOfALargeSetIsSweptInSeconds() {
        fill(200_000);
        long before = rows();
        expect(100_000, "ZREMRANGEBYSCORE z -inf (100000");
        int ticks = node.tickUntilIdle();
        assertTrue(ticks > 1 && ticks < 100, ticks + " ticks");
        assertTrue(rows() < before * 4 / 5);
        expect(100_000, "ZCARD z");
    }

    @Test
    @Tag("long")
    void longMembersAreRemovedAndSwept() {
        var tail = "m".repeat(500_000);
        for (int i = 0; i < 40; i++)
            expect(1, "ZADD z " + i + " " + i + tail);
        expect(1, "ZADD z 99 stays");
        expect(40, "ZREMRANGEBYSCORE z 0 50");
        node.tickUntilIdle();
        expect("stays", "ZRANGE z 0 -1");
        assertTrue(rows() < 10, rows() + " rows");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("long")
    void setAgreesWithAModelBetweenSweeps(int seed) {
        var random = new SplittableRandom(seed);
        int scoreCount = seed % 2 == 0 ? 8 : 100_000;
        var scores = new HashMap<String, Integer>();
        for (int step = 0; step < 150; step++) {
            switch (random.nextInt(7)) {
                case 0, 1, 2 -> {
                    for (int i = 0; i < 6; i++)
                        addToBoth(scores, random, scoreCount);
                }
                case 3 -> {
                    var ordered = ordered(scores);
                    int from = random.nextInt(ordered.size() / 2 + 1);
                    var range = ordered.subList(from, random.nextInt(from, ordered.size() + 1));
                    if (range.isEmpty()) continue;
                    expect(range.size(),
                            "ZREMRANGEBYRANK z " + from + " " + (from + range.size() - 1));
                    range.forEach(scores::remove);
                }
                case 4 -> {
                    int from = random.nextInt(20_000);
                    var members = numbered("m#", from, from + 300);
                    int before = scores.size();
                    List.of(members.split(" ", -1)).forEach(scores::remove);
                    expect(before - scores.size(), "ZREM z " + members);
                }
                default -> node.tick();
            }
            if (step % 3 == 0) compare(scores, random);
        }
        node.tickUntilIdle();
        compare(scores, random);
    }

    private void addToBoth(Map<String, Integer> scores, SplittableRandom random, int scoreCount) {
        var line = new StringBuilder("ZADD z");
        int before = scores.size();
        for (int i = 0; i < 500; i++) {
            var member = "m" + random.nextInt(20_000);
            scores.put(member, random.nextInt(scoreCount) - scoreCount / 2);
            line.append(' ').append(scores.get(member)).append(' ').append(member);
        }
        expect(scores.size() - before, line.toString());
    }

    private static List<String> ordered(Map<String, Integer> scores) {
        return scores.entrySet().stream().sorted(Map.Entry.<String, Integer>comparingByValue()
                .thenComparing(Map.Entry.comparingByKey())).map(Map.Entry::getKey).toList();
    }

    private void compare(Map<String, Integer> scores, SplittableRandom random) {
        var ordered = ordered(scores);
        expect(scores.size(), "ZCARD z");
        assertEquals(ordered, node.words("ZRANGE z 0 -1"));
        assertTrue(scores.keySet().containsAll(node.words("ZRANDMEMBER z -20")));
        for (int i = 0; i < 20; i++) {
            var member = "m" + random.nextInt(20_000);
            expect(String.valueOf(scores.get(member)), "ZSCORE z " + member);
            expect(scores.containsKey(member) ? ordered.indexOf(member) : "null",
                    "ZRANK z " + member);
        }
        var scanned = new HashMap<String, Integer>();
        var cursor = "0";
        do {
            var page = node.words("ZSCAN z " + cursor + " COUNT 100000");
            cursor = page.getFirst();
            for (int i = 1; i < page.size(); i += 2)
                scanned.put(page.get(i), Integer.valueOf(page.get(i + 1)));
        } while (!cursor.equals("0"));
        assertEquals(scores, scanned);
    }
}
