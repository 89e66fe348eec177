package org.bellwether.resp.collections;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.bellwether.resp.collections.PackedPayloads.body;
import static org.bellwether.resp.collections.PackedPayloads.hex;
import static org.bellwether.resp.collections.PackedPayloads.listpack;
import static org.bellwether.resp.collections.PackedPayloads.payload;
import static org.bellwether.resp.collections.PackedPayloads.withFooter;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.bellwether.redis.rdb.RdbWriter;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.resp.RespClient;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Moves values between Redis and a node with `DUMP` and `RESTORE`.
@NeedsRedis
class DumpDifferentialTest extends CollectionDifferential {
    private static final String BAD_FORMAT = "-ERR Bad data format";
    private static final String NUMBERS = "0 127 128 -1 4095 -4096 4096 -32768 32768 -8388608"
            + " 8388608 -2147483648 2147483648 -9223372036854775808";
    /// Each fills the key `k`; a semicolon separates commands.
    private static final List<String> SMALL_VALUES = List.of("SET k ", "SET k -129", "SET k 70000",
            "SET k 007", "SET k " + "ab".repeat(200), "RPUSH k a  " + NUMBERS, "SADD k 3 -1",
            "SADD k 70000 1", "SADD k " + NUMBERS, "SADD k a 1", "HSET k z 1 a  " + NUMBERS,
            "HSET k a " + "x".repeat(70), "ZADD k 1 a 0.1 b -inf c inf d 1e300 7",
            "ZADD k -0 " + "x".repeat(70), "XGROUP CREATE k g $ MKSTREAM",
            "XADD k 1-5 a 1;XADD k 2-0 a 2;XADD k 3-0 b 1 c ;XADD k 18446744073709551615-0 a 3;"
                    + "XGROUP CREATE k g 0;XGROUP CREATE k 7 2;XGROUP CREATECONSUMER k g idle;"
                    + "XREADGROUP GROUP g c COUNT 3 STREAMS k >;XCLAIM k g b 0 2-0;XDEL k 2-0",
            "XADD k 1-1 a 1;XDEL k 1-1");
    /// How the entries of a stream are stored, which may differ.
    private static final String TREE_SHAPE = "radix-tree-keys, \\d+, radix-tree-nodes, \\d+";

    @Override
    boolean includes(DocumentedCommand command) {
        return command.name().equals("dump") || command.name().equals("restore");
    }

    @Override
    List<String> setUp() {
        return List.of("SET k1 10");
    }

    @Override
    String value(String command, Parameter parameter) {
        return switch (parameter.name()) {
            case "serialized-value" -> oneOf(List.of(payload("000161"), payload("0101c007"),
                    payload("02020161c001"), payload("0100"), payload("06")));
            // As a date, the duration has passed.
            case "ttl" -> oneOf(List.of("0", "0", "-1", "1000000", "9000000000000"));
            case "frequency" -> oneOf(List.of("-1", "0", "255", "256"));
            default -> super.value(command, parameter);
        };
    }

    /// A node writes the format of Redis 7.0, which more servers load. The other tests compare the values.
    @Override
    boolean areAlike(List<String> request, Object theirReply, Object ourReply) {
        return request.getFirst().equals("dump") && theirReply instanceof String dump
                && dump.charAt(0) < ' ' && ourReply instanceof String other
                && other.charAt(0) < ' '
                && (dump.charAt(0) > 0 || Arrays.equals(body(dump), body(other)));
    }

    @Test
    void smallValuesMoveBothWays() throws IOException {
        for (var commands : SMALL_VALUES) {
            fill(commands);
            assertMovesBothWays();
        }
    }

    @Test
    @Tag("long")
    void largeValuesMoveBothWays() throws IOException {
        moveCollections(15_000);
        // Near these lengths, a listpack takes one more byte for the length of an item.
        for (int length : new int[]{125, 126, 4095, 4096, 16_377, 16_378, 16_379, 1 << 20}) {
            for (var command : List.of("SET k ", "RPUSH k a ", "SADD k ", "HSET k a ", "ZADD k 1 ",
                    "XADD k 1-1 a ")) {
                fill(command + randomText(length));
                assertMovesBothWays();
            }
        }
        fill("RPUSH k " + randomText(1_000_000) + " " + randomText(1_000_000));
        assertMovesBothWays();
        fill("SET k " + randomText(1_500_000));
        assertMovesBothWays();
    }

    private void moveCollections(int size) throws IOException {
        moveCollection("RPUSH k", size, i -> " element:" + i);
        moveCollection("SADD k", size, i -> " " + i);
        moveCollection("HSET k", size, i -> " field:" + i + " " + i);
        moveCollection("ZADD k", size, i -> " " + i / 7.0 + " member:" + i);
        var stream = new StringBuilder("XGROUP CREATE k g 0 MKSTREAM");
        for (int i = 1; i <= size / 4; i++)
            stream.append(";XADD k " + i / 3 + "-" + i + " field:" + i % 3 + " " + i);
        fill(stream + ";XREADGROUP GROUP g a COUNT 50 STREAMS k >;XTRIM k MINID 9;"
                + "XREADGROUP GROUP g b STREAMS k >");
        assertMovesBothWays();
    }

    private void moveCollection(String start, int size, IntFunction<String> words)
            throws IOException {
        var command = new StringBuilder(start);
        for (int i = 0; i < size; i++)
            command.append(words.apply(i));
        fill(command.toString());
        assertMovesBothWays();
    }

    @Test
    void encodingsOfOlderVersionsAreRead() throws IOException {
        for (var payload : PackedPayloads.old()) {
            reset(2);
            assertEquals("+OK", theirs.call("RESTORE", "k", "0", payload));
            assertEquals("+OK", ours.call("RESTORE", "k", "0", payload));
            assertEquals(content(theirs), content(ours));
        }
    }

    @Test
    void encodingsOfNewerVersionsAreRead() throws IOException {
        reset(2);
        assertEquals("+OK", restore(theirs, PackedPayloads.stream(false)));
        assertEquals("+OK", restore(ours, PackedPayloads.stream(true)));
        assertEquals(content(theirs), content(ours));
        assertEquals("+OK", restore(ours, withFooter(body(payload("14", listpack("a"))), 11)));
        assertEquals(List.of("a"), ours.say("SMEMBERS k"));
        var dates = payload("19" + "0100000000000000",
                listpack("past", "1", "1", "kept", "2", "0", "later", "3", "9000000000000"));
        assertEquals("+OK", restore(ours, withFooter(body(dates), 12)));
        assertEquals("+OK", restore(ours, dump(ours)));
        assertEquals(List.of(-2L, -1L, 9_000_000_000_000L),
                ours.say("HPEXPIRETIME k FIELDS 3 past kept later"));
    }

    @Test
    void corruptPayloadsLeaveTheKeyAsItIs() throws IOException {
        reset(2);
        ours.say("SET k old");
        for (var body : List.of("", "07", "0100", "0102" + "0161", "0181ffffffffffffffff",
                "02020161" + "0161", "0402" + "01610162" + "01610163", "0301" + "0161fd",
                "0502" + ("0161" + "00".repeat(8)).repeat(2), "00c303" + "8000100000" + "e0ff00",
                "00c302" + "03" + "2000", "0b0c" + "0200000002000000" + "02000100"))
            assertEquals(BAD_FORMAT, restore(ours, payload(body)), body);
        for (var payload : List.of("", withFooter(hex("000161"), 100), "x" + payload("000161")))
            assertEquals("-ERR DUMP payload version or checksum are wrong", restore(ours, payload));
        assertEquals("old", ours.say("GET k"));
    }

    @Test
    @Tag("long")
    void aPayloadThatExpandsTooFarIsRefused() throws IOException {
        fill("SETRANGE k 40000000 x");
        var reply = String.valueOf(restore(ours, dump(theirs)));
        assertTrue(reply.contains("over the limit"), reply);
        assertEquals(0L, ours.say("EXISTS k"));
    }

    @Test
    void aPayloadMayBeLongerThanALogEntry() throws IOException {
        var bytes = new byte[3 << 20];
        new Random(1).nextBytes(bytes);
        var value = new String(bytes, ISO_8859_1);
        reset(2);
        theirs.call("SET", "k", value);
        assertEquals("+OK", restore(ours, dump(theirs)));
        assertEquals(value, ours.say("GET k"));
    }

    @Test
    void mutatedPayloadsAreRefusedOrYieldValidValues() throws IOException {
        mutatePayloads(100);
    }

    @Test
    @Tag("long")
    void manyMutatedPayloadsAreRefusedOrYieldValidValues() throws IOException {
        mutatePayloads(10_000);
    }

    private void mutatePayloads(int count) throws IOException {
        var payloads = new ArrayList<>(PackedPayloads.old());
        for (var commands : SMALL_VALUES) {
            fill(commands);
            payloads.add(dump(theirs));
            restore(ours, payloads.getLast());
            payloads.add(dump(ours));
        }
        theirs.say("CONFIG SET sanitize-dump-payload yes");
        random = new SplittableRandom(Long.getLong("bellwether.differential.seed", 1));
        for (int i = 0; i < count; i++) {
            if (i % 1_000 == 0) reset(2);
            var reply = String.valueOf(restore(ours, mutated(oneOf(payloads))));
            if (reply.equals("+OK")) {
                assertRedisTakesOurDump();
            } else {
                assertTrue(reply.equals(BAD_FORMAT) || reply.contains("over the limit"), reply);
            }
        }
    }

    private void assertRedisTakesOurDump() throws IOException {
        if (!(ours.say("DUMP k") instanceof String dump)) return;
        assertEquals("+OK", restore(theirs, dump));
        assertEquals(content(theirs), content(ours));
    }

    private String mutated(String payload) {
        var body = body(payload);
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int at = random.nextInt(random.nextBoolean() ? body.length : Math.min(body.length, 30));
            switch (random.nextInt(8)) {
                case 0 -> body = Arrays.copyOf(body, at + 1);
                case 1, 2 -> body[at] = oneOf(List.of(0, 1, 0x7f, 0x80, 0x81, 0xc3, 0xf0, 0xff))
                        .byteValue();
                case 3, 4 -> body[at] = (byte) random.nextInt();
                default -> body[at] += (byte) random.nextInt(-2, 3);
            }
        }
        return withFooter(body, RdbWriter.VERSION);
    }

    /// Empties both, and sends the commands to Redis.
    private void fill(String commands) throws IOException {
        reset(2);
        for (var command : commands.split(";", -1)) {
            var reply = String.valueOf(theirs.say(command));
            assertTrue(!reply.startsWith("-"), reply);
        }
    }

    private void assertMovesBothWays() throws IOException {
        var original = content(theirs);
        assertEquals("+OK", restore(ours, dump(theirs)));
        assertEquals(original, content(ours));
        assertEquals(theirs.say("OBJECT ENCODING k"), ours.say("OBJECT ENCODING k"));
        assertEquals("+OK", restore(theirs, dump(ours)));
        assertEquals(original, content(theirs));
    }

    private static String dump(RespClient client) throws IOException {
        return (String) client.say("DUMP k");
    }

    private static Object restore(RespClient client, String payload) throws IOException {
        return client.call("RESTORE", "k", "0", payload, "REPLACE");
    }

    private static Object content(RespClient client) throws IOException {
        return switch (String.valueOf(client.say("TYPE k"))) {
            case "+string" -> client.say("GETRANGE k 0 -1");
            case "+list" -> client.say("LRANGE k 0 -1");
            case "+set" -> sorted(client.say("SMEMBERS k"), 1);
            case "+hash" -> sorted(client.say("HGETALL k"), 2);
            case "+zset" -> client.say("ZRANGE k 0 -1 WITHSCORES");
            case "+stream" -> client.say("XINFO STREAM k FULL COUNT 0").toString()
                    .replaceFirst(TREE_SHAPE, "")
                    .replaceAll("(active-time|idmp-\\w+|[pi]ids-\\w+|nacked-count), -?\\w+, ",
                            "");
            default -> throw new AssertionError("the key is absent");
        };
    }

    /// Returns letters, which LZF cannot compress.
    private String randomText(int length) {
        var text = new StringBuilder(length);
        for (int i = 0; i < length; i++)
            text.append((char) random.nextInt('A', 'z'));
        return text.toString();
    }
}
