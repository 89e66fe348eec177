package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsRedis
class BitmapDifferentialTest extends CollectionDifferential {
    private static final List<String> TYPES = List.of("i1", "u1", "i5", "u8", "i8", "u31", "i63",
            "u63", "i64");
    private static final List<Long> NUMBERS = List.of(0L, 1L, -1L, 127L, 128L, -128L, -129L, 255L,
            1L << 62, -(1L << 62), Long.MAX_VALUE, Long.MIN_VALUE, Long.MIN_VALUE + 200);
    private static final long PIECE_BITS = 8 * 16 * 1024;

    @Override
    boolean includes(DocumentedCommand command) {
        return command.group().equals("bitmap");
    }

    @Override
    List<String> setUp() {
        return List.of("SET k1 " + oneOf(List.of("", "12", "\u00ff\u00ff\u00ff", "\0\0a\u00ff",
                "some_more_than_sixteen_bytes")), oneOf(List.of("SADD k2 a", "SET k2 xyz EX 999")));
    }

    @Override
    String value(String command, Parameter parameter) {
        boolean isField = command.startsWith("bitfield");
        return switch (parameter.name()) {
            case "operation" -> oneOf(List.of("AND", "or", "XOR", "NOT"));
            case "encoding" -> oneOf(random.nextInt(20) > 0
                    ? TYPES
                    : List.of("u64", "i65", "i0", "I8", "U8", "u", "i08"));
            case "offset" -> random.nextInt(30) == 0
                    ? oneOf(List.of("4294967296", "#", "#-1", "#4294967296"))
                    : (isField && random.nextInt(4) == 0 ? "#" : "") + random.nextInt(70);
            case "value", "increment", "bit" ->
                isField ? oneOf(NUMBERS).toString() : Integer.toString(random.nextInt(2));
            case "start", "end" -> random.nextInt(10) == 0
                    ? oneOf(NUMBERS).toString()
                    : Integer.toString(random.nextInt(-40, 40) / oneOf(List.of(1, 8)));
            default -> super.value(command, parameter);
        };
    }

    /// Adds a write that cannot fail, because Redis announces nothing if the string only grows.
    @Override
    @Nullable
    List<String> adjusted(List<String> request) {
        if (!request.contains("FAIL")) return request;
        return List.of((String.join(" ", request) + " OVERFLOW WRAP INCRBY u1 0 1").split(" ", -1));
    }

    @Override
    boolean areAlike(List<String> request, Object theirReply, Object ourReply) {
        // Redis remembers that a string was changed in place.
        return request.getFirst().equals("OBJECT") && theirReply.equals("raw");
    }

    private void assertSameLine(String line) throws IOException {
        assertSame(line.split(" ", -1));
    }

    @Test
    @Tag("long")
    void fieldsOverflowAsInRedis() throws IOException {
        reset(3);
        for (var type : TYPES) {
            for (var overflow : List.of("WRAP", "SAT", "FAIL")) {
                var line = new StringBuilder("BITFIELD k SET u1 99 1 OVERFLOW " + overflow);
                for (long first : NUMBERS) {
                    for (long second : NUMBERS) {
                        line.append(" SET " + type + " 3 " + first);
                        line.append(" INCRBY " + type + " 3 " + second);
                    }
                }
                assertSameLine(line.toString());
            }
        }
    }

    @Test
    void bitopReplacesAnyTypeAndItsExpiryTime() throws IOException {
        reset(2);
        for (var line : List.of("SET a abc EX 999", "SADD s x", "BITOP NOT s a", "GET s",
                "BITOP XOR a a s", "TTL a", "GET a", "BITOP AND a s none", "GET a",
                "BITOP OR a none", "EXISTS a", "EXPIRE s 999", "SETBIT s 99 1", "PERSIST s"))
            assertSameLine(line);
    }

    @Test
    void oneBitOfALargeStringCostsOnlyItsPiece() throws IOException {
        reset(2);
        assertSameLine("SETBIT k 268435455 1");
        // These calls would exceed the work of a transaction if each used the whole string.
        ours.say("MULTI");
        for (int i = 1; i <= 10; i++) {
            ours.say("SETBIT k " + i * 200L * PIECE_BITS + " 1");
            ours.say("GETBIT k " + i * 200L * PIECE_BITS);
        }
        assertEquals(LongStream.range(0, 20).mapToObj(i -> i % 2).toList(), ours.say("EXEC"));
    }

    @Test
    void bitsEndAt32MiB() throws IOException {
        reset(2);
        for (var line : List.of("SETBIT k 268435455 1", "GETBIT k 268435455", "GETBIT k 4294967295",
                "BITFIELD_RO k GET i64 268435450 GET i64 4294967295", "BITPOS k 1 -9"))
            assertSameLine(line);
        for (var line : List.of("SETBIT new 268435456 0",
                "BITFIELD new SET u8 0 1 SET u2 268435455 1")) {
            assertTrue(ours.say(line).toString().contains("over the limit"), line);
            assertEquals(theirs.say("EXISTS new"), ours.say("EXISTS new"));
        }
    }

    @Test
    @Tag("long")
    void largeStringsHaveTheBitsOfRedisAtTheEdgesOfTheirPieces() throws IOException {
        reset(2);
        random = new SplittableRandom(1);
        for (int i = 0; i < 3_000; i++) {
            var key = oneOf(List.of(" a ", " b ", " c "));
            assertSameLine(switch (random.nextInt(7)) {
                case 0 -> "SETBIT" + key + nearEdge() + " " + random.nextInt(2);
                case 1 -> "GETBIT" + key + nearEdge();
                case 2 -> "BITFIELD" + key + "INCRBY i64 " + nearEdge() + " " + random.nextLong();
                case 3 -> "BITCOUNT" + key + range();
                case 4, 5 -> "BITPOS" + key + random.nextInt(2) + " " + range();
                default -> random.nextInt(4) > 0
                        ? "BITCOUNT" + key.stripTrailing()
                        : "BITOP " + oneOf(List.of("NOT" + key + "a", "AND" + key + "a b",
                                "OR" + key + "b c", "XOR" + key + "a c"));
            });
        }
    }

    private long nearEdge() {
        return random.nextInt(1, 100) * PIECE_BITS + random.nextInt(-70, 70);
    }

    private String range() {
        return random.nextBoolean()
                ? nearEdge() + " " + nearEdge() + " BIT"
                : nearEdge() / 8 + " " + -nearEdge() / 80;
    }
}
