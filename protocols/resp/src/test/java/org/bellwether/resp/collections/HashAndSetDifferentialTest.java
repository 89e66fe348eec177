package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.resp.RespClient;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NeedsRedis
class HashAndSetDifferentialTest extends CollectionDifferential {
    private static final List<String> NUMBERS = List.of("0", "1", "2", "3", "-7", "100", "70000",
            "9223372036854775807", "-9223372036854775808");
    private static final List<String> UNORDERED = List.of("smembers", "sinter", "sunion", "sdiff",
            "hkeys", "hvals", "hgetall", "hscan", "sscan");

    private boolean prefersNumbers;
    private int durations;

    @Override
    boolean includes(DocumentedCommand command) {
        return command.group().equals("hash") || command.group().equals("set");
    }

    @Override
    List<String> setUp() {
        prefersNumbers = random.nextBoolean();
        return oneOf(List.of(List.of("HSET k1 d 1 b 2.5 a x 1 -7"), List.of("HSET k2 c 1 a 2"),
                List.of("SADD k1 3 1 2 -7", "SADD k2 2 100 3"),
                List.of("SADD k1 a 1 2 b", "SADD k2 2 1 100", "SADD k3 1 c")));
    }

    @Override
    String value(String command, Parameter parameter) {
        if (parameter.name().equals("cursor")) return "0";
        // No field expires during a conversation, and no two durations end at nearly the same time.
        if (parameter.name().startsWith("unix-time"))
            return oneOf(List.of("-1", "1", "9000000000", "9000001000", "9000000000000"));
        if (parameter.name().endsWith("seconds"))
            return oneOf(
                    List.of("-1", "0", Long.toString(1_000_000_000L + 1_000_000L * ++durations)));
        boolean isNumber = switch (parameter.type()) {
            case "string" -> prefersNumbers && random.nextInt(10) > 0;
            case "integer" -> parameter.name().equals("increment") && random.nextBoolean();
            default -> false;
        };
        return isNumber ? oneOf(NUMBERS) : super.value(command, parameter);
    }

    @Override
    @Nullable
    List<String> adjusted(List<String> request) {
        // Redis 7.4 takes no condition behind the fields.
        if (!isRecent && request.getFirst().matches("hp?expire(at)?")
                && request.getLast().matches("NX|XX|GT|LT"))
            return null;
        // With a time in the past, a node sends events only if it deletes a field.
        boolean isPast = request.getFirst().equals("hsetex")
                && String.join(" ", request).matches(".* ((EX|PX)(AT)? \\+?[01]|PXAT 9\\d{9}) .*");
        return isPast ? null : request;
    }

    @Override
    boolean areAlike(List<String> request, Object theirReply, Object ourReply) throws IOException {
        var command = request.getFirst();
        if (isError(theirReply) || isError(ourReply)) return false;
        if (command.equals("spop")) return shape(theirReply).equals(shape(ourReply));
        if (command.endsWith("randfield") || command.endsWith("randmember"))
            return isChoice(request, theirReply, ourReply);
        if (command.matches("hp?(ttl|expiretime)")) return areCloseTimes(theirReply, ourReply);
        if (command.equals("OBJECT")) return isKnownEncoding(request, theirReply, ourReply);
        if (!UNORDERED.contains(command) || !hasUnorderedKey(request)) return false;
        if (command.equals("sscan") && ((List<?>) theirReply).getFirst().equals("0")) {
            return ((List<?>) ourReply).getFirst().equals("0")
                    && sorted(((List<?>) theirReply).getLast(), 1)
                            .equals(sorted(((List<?>) ourReply).getLast(), 1));
        }
        // The pages of a large collection differ; `largeCollectionsAreTheSame` compares whole scans.
        if (command.endsWith("scan")) return true;
        int groupSize = command.equals("hgetall") ? 2 : 1;
        return sorted(theirReply, groupSize).equals(sorted(ourReply, groupSize));
    }

    @Override
    boolean endsConversation(List<String> request) {
        try {
            if (!request.getFirst().equals("spop") || request.size() < 2) return false;
            return !sorted(theirs.call("SMEMBERS", request.get(1)), 1)
                    .equals(sorted(ours.call("SMEMBERS", request.get(1)), 1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object shape(Object reply) {
        return reply instanceof List<?> list
                ? list.stream().map(HashAndSetDifferentialTest::shape).toList()
                : reply.equals("null") || reply.equals("set") ? reply : "element";
    }

    private static boolean areCloseTimes(Object theirReply, Object ourReply) {
        return theirReply instanceof List<?> their && ourReply instanceof List<?> our
                && their.size() == our.size()
                && IntStream.range(0, their.size()).allMatch(i -> their.get(i).equals(our.get(i))
                        || (Long) our.get(i) > 0
                                && Math.abs((Long) their.get(i) - (Long) our.get(i)) < 100_000);
    }

    /// In Redis, the encoding of a set depends on the commands that have made it.
    private boolean isKnownEncoding(List<String> request, Object theirReply, Object ourReply) {
        return askRedis("TYPE", request.getLast()).equals("+set")
                || theirReply.equals("listpackex") && ourReply.equals("listpack");
    }

    /// Only Redis keeps the order of insertion in a small set of texts, and that of the dates in a
    /// small hash with expiring fields.
    private boolean hasUnorderedKey(List<String> request) {
        var ordered = List.of("null", request.getFirst().startsWith("h") ? "listpack" : "intset");
        return request.stream().skip(1)
                .anyMatch(key -> !ordered.contains(askRedis("OBJECT", "ENCODING", key)));
    }

    /// Whether our reply has the shape of Redis's, and only words of the collection.
    private boolean isChoice(List<String> request, Object theirReply, Object ourReply)
            throws IOException {
        var all = (List<?>) theirs.call(request.getFirst().startsWith("h") ? "HGETALL" : "SMEMBERS",
                request.get(1));
        return shape(theirReply).equals(shape(ourReply))
                && words(ourReply).allMatch(all::contains);
    }

    private static Stream<Object> words(Object reply) {
        return reply instanceof List<?> list
                ? list.stream().flatMap(HashAndSetDifferentialTest::words)
                : Stream.of(reply);
    }

    private void assertSameLines(String... lines) throws IOException {
        for (var line : lines)
            assertSame(line.split(" ", -1));
    }

    private static String numbered(String format, int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> format.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(" "));
    }

    /// kvrocks#1651
    @Test
    void repeatedMemberCountsOnce() throws IOException {
        reset(2);
        assertSameLines("sadd s a a b", "srem s a a", "scard s", "hset h a 1 a 2", "hgetall h",
                "hdel h a a");
    }

    @Test
    void encodingsChangeAtTheSameSizes() throws IOException {
        reset(3);
        assertSameLines("hset h " + numbered("f# #", 0, 512), "hdel h f3", "hset h f3 new f4 same",
                "hgetall h", "hscan h 7 count 1", "hrandfield h 512 withvalues",
                "object encoding h", "hincrby h more 1", "object encoding h",
                "hset v f " + "x".repeat(64), "hsetnx v f " + "x".repeat(65), "object encoding v",
                "hincrbyfloat v sum 1e70", "object encoding v",
                "sadd s " + numbered("#", -256, 256), "smembers s", "sscan s 0 match 1*",
                "object encoding s", "sadd s 256", "object encoding s", "srem s 1 2",
                "object encoding s", "sunionstore u s", "object encoding u",
                "sadd t " + numbered("m#", 0, 128), "object encoding t", "sscan t 0 count 1",
                "sadd t more", "object encoding t");
    }

    @Test
    void extremeNumbersGetTheSameReplies() throws IOException {
        reset(2);
        assertSameLines("hset h a 1 b 1e4932", "sadd s 1", "hincrbyfloat h b 1e4932",
                "hincrbyfloat h a 1e5000", "hincrby h a 9223372036854775807",
                "hrandfield h -9223372036854775808", "hrandfield h 9223372036854775807",
                "hrandfield h 4611686018427387904 withvalues", "srandmember s -9223372036854775808",
                "hrandfield h -4611686018427387904 withvalues", "spop s 9223372036854775807");
        for (var cursor : List.of("", "-", "+", "-1", "+1", "-+1", "01", " 1", "1 ", "1\0x",
                "18446744073709551615", "18446744073709551616"))
            assertSame("hscan", "h", cursor);
    }

    @Test
    void largeCollectionsAreTheSame() throws IOException {
        reset(2);
        assertSameLines("hset h " + numbered("f# value-#", 0, 1500),
                "hdel h " + numbered("f#", 200, 700), "hgetall h", "hlen h",
                "sadd a " + numbered("m#", 0, 1500), "sadd b " + numbered("m#", 1000, 2000),
                "sinter a b", "sdiff a b", "sdiff b a", "sintercard 2 a b limit 77",
                "sunionstore a a b", "smembers a", "sdiffstore b a b", "smembers b");
        assertEquals(scanned(theirs, "HSCAN h"), scanned(ours, "HSCAN h"));
        assertEquals(scanned(theirs, "SSCAN a"), scanned(ours, "SSCAN a"));
    }

    private static Set<Object> scanned(RespClient client, String command) throws IOException {
        var found = new HashSet<Object>();
        Object cursor = "0";
        do {
            var page = (List<?>) client.say(command + " " + cursor + " COUNT 200 MATCH *1?");
            cursor = page.getFirst();
            found.addAll((List<?>) page.getLast());
        } while (!cursor.equals("0"));
        return found;
    }
}
