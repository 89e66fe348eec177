package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsRedis
class SortedSetDifferentialTest extends CollectionDifferential {
    private static final List<String> MEMBERS = List.of("a", "b", "c", "d", "e", "1", "2", "");
    private static final List<String> SCORES = List.of("0", "-0", "1", "2", "3", "-1", "1.5", "0.1",
            "inf", "-inf", "1e18", "1e-7", "0x10", "1700000000.123");
    private static final String LONG_MEMBER = "m".repeat(65);

    @Override
    boolean includes(DocumentedCommand command) {
        return command.group().equals("sorted-set");
    }

    @Override
    List<String> setUp() {
        return List.of(
                oneOf(List.of("ZADD k1 1 a 2 b 2 c -1 d 0.1 e inf 1",
                        "ZADD k1 0 a 0 b 0 c 0 d 0 1")),
                oneOf(List.of("ZADD k2 3 a -inf b 0 2 1.5 e", "SADD k2 a c 1", "SADD k2 1 2")));
    }

    @Override
    String value(String command, Parameter parameter) {
        return switch (parameter.name()) {
            case "score", "increment", "weight" -> oneOf(SCORES);
            case "member" -> random.nextInt(40) == 0 ? LONG_MEMBER : oneOf(MEMBERS);
            case "cursor" -> "0";
            case "timeout" -> oneOf(List.of("0", "1", "0.5"));
            case "min", "start" -> limit(command, true);
            case "max", "stop" -> limit(command, false);
            default -> super.value(command, parameter);
        };
    }

    private String limit(String command, boolean isLower) {
        if (command.endsWith("lex") || command.equals("zlexcount")) return memberLimit(isLower);
        if (command.endsWith("score") || command.equals("zcount")) return scoreLimit(isLower);
        return Integer.toString(random.nextInt(-7, 7));
    }

    private String memberLimit(boolean isLower) {
        if (random.nextInt(3) > 0) return oneOf(List.of("[", "(")) + oneOf(MEMBERS);
        return isLower == (random.nextInt(6) > 0) ? "-" : "+";
    }

    private String scoreLimit(boolean isLower) {
        if (random.nextInt(3) == 0) return isLower ? "-inf" : "+inf";
        return oneOf(List.of("", "(")) + oneOf(SCORES);
    }

    /// Gives `ZRANGE` limits that fit its options. Members are compared only in a compact set: if the scores of a large one
    /// differ, Redis's result is random.
    @Override
    @Nullable
    List<String> adjusted(List<String> request) {
        // An empty key is refused here, which aborts the transaction around a blocking command.
        if (request.getFirst().startsWith("bz") && request.contains("")) return null;
        var words = new ArrayList<>(request);
        int at = request.getFirst().equals("zrangestore") ? 3 : 2;
        boolean isReverse = request.contains("REV");
        for (int i = 0; i < 2 && request.size() > at + 2; i++) {
            if (request.contains("BYLEX")) words.set(at + i, memberLimit(isReverse == (i == 1)));
            if (request.contains("BYSCORE")) words.set(at + i, scoreLimit(isReverse == (i == 1)));
        }
        boolean comparesMembers = request.contains("BYLEX") || request.getFirst().contains("lex");
        return comparesMembers && request.size() > at && isLarge(request.get(at - 1))
                ? List.of("ZRANGE", request.get(at - 1), "0", "-1", "WITHSCORES")
                : words;
    }

    private boolean isLarge(String key) {
        try {
            return theirs.call("OBJECT", "ENCODING", key).equals("skiplist");
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    @Override
    boolean areAlike(List<String> request, Object theirReply, Object ourReply) throws IOException {
        if (request.getFirst().equals("zscan")) {
            return isLarge(request.get(1)) && theirReply instanceof List<?>
                    && ourReply instanceof List<?>;
        }
        if (!request.getFirst().equals("zrandmember")) return false;
        if (request.size() == 2)
            return ((List<?>) theirs.call("ZRANGE", request.get(1), "0", "-1")).contains(ourReply);
        if (!(theirReply instanceof List<?> their && ourReply instanceof List<?> our)) return false;
        var all = new ArrayList<>(request);
        all.set(2, "1000");
        return their.size() == our.size()
                && ((List<?>) theirs.call(all.toArray(String[]::new))).containsAll(our);
    }

    private void same(String... lines) throws IOException {
        for (var line : lines)
            assertSame(line.split(" ", -1));
    }

    /// Adds members in batches; the function returns a score and a member.
    private void fill(String key, int count, IntFunction<String> element) throws IOException {
        for (int from = 0; from < count; from += 500) {
            same("ZADD " + key + " " + String.join(" ",
                    IntStream.range(from, Math.min(count, from + 500)).mapToObj(element).toList()));
        }
    }

    /// kvrocks#298
    @Test
    void aMemberThatIsAddedTwiceHasTheLastScore() throws IOException {
        reset(2);
        same("ZADD z 1 a 2 a", "ZRANGE z 0 -1 WITHSCORES", "ZREM z a a");
    }

    /// kvrocks#434
    @Test
    void aReverseRangeIncludesAllTiesAtItsMaximum() throws IOException {
        reset(2);
        same("ZADD z 1 a 2 b 2 c 2 d 3 e", "ZREVRANGEBYSCORE z 2 1", "ZREVRANGEBYSCORE z (3 (1");
    }

    /// kvrocks#172
    @Test
    void theCountIsExactAfterARemovalByRank() throws IOException {
        reset(2);
        same("ZADD z -inf a 1 b 2 c +inf d", "ZREMRANGEBYRANK z 1 2", "ZCARD z",
                "ZREMRANGEBYSCORE z -inf +inf", "EXISTS z");
    }

    /// dredis#34
    @Test
    void negativeScoresComeBeforePositiveOnes() throws IOException {
        reset(2);
        same("ZADD z 1 a -1 b -2.5 c 0 d -1e-300 e 1e300 f", "ZRANGE z 0 -1 WITHSCORES");
    }

    /// redis#264
    @Test
    void noScoreBecomesNaN() throws IOException {
        reset(2);
        same("ZADD y inf a", "ZADD z -inf a", "ZUNIONSTORE u 2 y z", "ZSCORE u a",
                "ZINTER 2 y z WEIGHTS 0 0 WITHSCORES", "ZINCRBY y -inf a", "ZADD y nan a");
    }

    @Test
    void onlyALargeSetKeepsTheSignOfZero() throws IOException {
        reset(3);
        same("ZADD z -0 b 0 a 0 c", "ZSCORE z b", "ZADD z 1 " + LONG_MEMBER + " -0 bb",
                "ZRANGE z 0 -1 WITHSCORES", "ZSCORE z bb", "ZCOUNT z -0 0", "ZRANK z bb");
    }

    @Test
    void scoresHaveTheSameDigits() throws IOException {
        reset(3);
        random = new SplittableRandom(3);
        fill("z", 30_000, i -> switch (i % 4) {
            case 0 -> Math.scalb(1.0, i / 4 % 2098 - 1074);
            case 1 -> Math.scalb(random.nextDouble(-1, 1), random.nextInt(-1074, 1024));
            case 2 -> Math.scalb(random.nextDouble(), random.nextInt(-30, 90));
            default -> random.nextInt(100_000) * Math.pow(10, random.nextInt(-14, 24));
        } + " m" + i);
        for (int from = 0; from < 30_000; from += 100)
            same("ZRANGE z " + from + " " + (from + 99) + " WITHSCORES");
    }

    @Test
    void aSetStaysLargeWhenItShrinks() throws IOException {
        reset(2);
        fill("z", 128, i -> i + " m" + i);
        same("OBJECT ENCODING z", "ZADD z 0 more", "OBJECT ENCODING z", "ZPOPMAX z 127",
                "OBJECT ENCODING z", "ZUNIONSTORE z 1 z", "OBJECT ENCODING z");
    }

    @Test
    void aScanReturnsEachMemberOfALargeSetOnce() throws IOException {
        reset(2);
        fill("z", 300, i -> i / 7.0 + " m" + i);
        var found = new ArrayList<Object>();
        Object cursor = "0";
        do {
            var reply = (List<?>) ours.say("ZSCAN z " + cursor + " COUNT 40 MATCH m1*");
            cursor = reply.getFirst();
            found.addAll((List<?>) reply.getLast());
        } while (!cursor.equals("0"));
        var all = (List<?>) theirs.say("ZSCAN z 0 COUNT 1000 MATCH m1*");
        assertEquals(sorted(all.getLast(), 2), sorted(found, 2));
        assertEquals(200, new HashSet<>((List<?>) ours.say("ZRANDMEMBER z 200")).size());
    }

    @Test
    @Tag("long")
    void setsWithSeveralLevelsOfBlocksReplyAsInRedis() throws IOException {
        reset(2);
        random = new SplittableRandom(1);
        fill("y", 20_000, _ -> largeScore() + " " + largeMember());
        fill("z", 3_000, _ -> largeScore() + " " + largeMember());
        fill("x", 10_000, _ -> "5 " + largeMember());
        for (int i = 0; i < 300; i++) {
            int rank = random.nextInt(-9_000, 9_000);
            double score = largeScore();
            var member = largeMember();
            same("ZADD y CH " + score + " " + member, "ZINCRBY y 0.1 " + largeMember(),
                    "ZREM y " + largeMember(), "ZREVRANK y " + member, "ZPOPMIN y 3",
                    "ZCOUNT y (" + score + " " + largeScore(),
                    "ZRANGE y " + rank + " " + (rank + 80) + " REV WITHSCORES",
                    "ZREVRANGEBYSCORE y " + score + " -inf LIMIT " + Math.abs(rank) + " 5",
                    "ZREMRANGEBYSCORE y " + score + " " + (score + 2),
                    "ZLEXCOUNT x (" + member + " [" + largeMember(),
                    "ZRANGE x [" + member + " - BYLEX REV LIMIT 7 5",
                    "ZREMRANGEBYLEX x [" + member + " (" + member + "z");
        }
        same("ZINTERSTORE i 2 y z WEIGHTS 0.3 7", "ZDIFFSTORE d 2 z y", "ZUNIONSTORE u 3 i d z",
                "ZINTERCARD 2 x z", "ZRANGESTORE r y 100 10000", "ZREMRANGEBYRANK y 500 -500",
                "ZREMRANGEBYRANK r 0 1500", "ZREMRANGEBYLEX x - +");
        for (var key : List.of("i", "d", "u", "r", "x", "y"))
            same("ZRANGE " + key + " 0 -1 WITHSCORES", "ZMSCORE " + key + " m1 m22 m333 m4444");
    }

    /// The node runs its timers before each command, so the commands meet all stages of a sweep.
    @Test
    @Tag("long")
    void largeRangesAreRemovedAsInRedis() throws IOException {
        reset(2);
        random = new SplittableRandom(2);
        for (int round = 0; round < 3; round++) {
            fill("y", 30_000, _ -> largeScore() + " " + largeMember());
            fill("x", 15_000, _ -> "5 " + largeMember());
            same(oneOf(List.of("ZREMRANGEBYSCORE y -1000 (900", "ZREMRANGEBYRANK y 0 -4000",
                    "ZPOPMAX y 12000")));
            assertSame("RESTORE", "r", "0", (String) ours.say("DUMP y"), "REPLACE");
            assertEquals(theirs.say("ZRANGE y 0 -1 WITHSCORES"),
                    theirs.say("ZRANGE r 0 -1 WITHSCORES"));
            same("ZREMRANGEBYLEX x [m11 (m7", "COPY y c REPLACE");
            for (int i = 0; i < 30; i++) {
                var key = oneOf(List.of("x", "y", "c")) + " ";
                same("ZADD " + key + oneOf(List.of("NX", "XX", "GT")) + " CH 5 " + largeMember(),
                        "ZREM " + key + largeMember(), "ZREVRANK " + key + largeMember(),
                        "ZMSCORE " + key + largeMember() + " " + largeMember(), "ZCARD " + key,
                        "ZCOUNT " + key + "-inf " + largeScore(), "ZPOPMIN " + key + "2");
            }
            same("ZINTERCARD 2 x y", "ZRANGE c 0 -1 WITHSCORES", "ZRANGE x 0 -1");
        }
        same("ZREMRANGEBYRANK y 1 -1", "ZPOPMIN y", "EXISTS y");
    }

    private double largeScore() {
        return random.nextInt(-10_000, 10_000) / 7.0;
    }

    private String largeMember() {
        return "m" + random.nextInt(30_000);
    }

    @Test
    @Tag("long")
    void aHugeRandomCountIsRefused() throws IOException {
        reset(2);
        same("ZADD z 1 a");
        assertTrue(ours.say("ZRANDMEMBER z -9223372036854775807").toString().startsWith("-ERR"));
    }
}
