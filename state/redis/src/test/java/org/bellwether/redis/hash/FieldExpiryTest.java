package org.bellwether.redis.hash;

import static org.bellwether.machine.LeadingMachine.START_MILLIS;
import static org.bellwether.redis.Calls.numbered;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Expiry;
import org.bellwether.machine.LeadingMachine;
import org.bellwether.redis.EventNames;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The expected replies are those of Redis 8.8.
class FieldExpiryTest {
    private static final Bytes KEY = Bytes.utf8("h");

    private final LeadingMachine node = new LeadingMachine();
    private final EventNames heard = new EventNames(node.machine);

    private void expect(String reply, String line) {
        assertEquals(reply, node.say(line), line);
    }

    private void expect(String reply, String events, String line) {
        heard.take();
        expect(reply, line);
        assertEquals(events, heard.take(), line);
    }

    @Test
    void conditionsCountNoDateAsTheLatest() {
        expect("-2 -2", "", "HEXPIRE h 10 FIELDS 2 a b");
        node.say("HSET h a 1 b 2 c 3");
        expect("0 -2", "", "HEXPIRE h 10 XX FIELDS 2 a x");
        expect("0", "", "HEXPIRE h 10 GT FIELDS 1 a");
        expect("1", "hexpire", "HEXPIRE h 10 LT FIELDS 1 a");
        expect("0 1", "HPEXPIRE h 20500 nx FIELDS 2 a b");
        expect("0 1 1", "HEXPIRE h 10 LT FIELDS 3 a b c");
        expect("1 0", "HPEXPIREAT h " + (START_MILLIS + 10_001) + " GT FIELDS 2 a a");
        expect("11 10 -2", "HTTL h FIELDS 3 a b x");
        expect("10001", "HPTTL h FIELDS 1 a");
        expect("1700000011", "HEXPIRETIME h FIELDS 1 a");
        expect("1700000010001", "HPEXPIRETIME h FIELDS 1 a");
        expect("1 -1 -2", "hpersist", "HPERSIST h FIELDS 3 a a x");
        expect("2 -2", "hdel", "HEXPIRE h 0 FIELDS 2 a a");
        expect("2 2", "hdel del", "HEXPIREAT h 1700000000 FIELDS 2 b c");
    }

    @Test
    void onlyCountersAndKeepTtlKeepADate() {
        expect("1", "hset hexpire", "HSETEX h EX 5 FIELDS 4 a 1 b 2 c 3 d 4");
        node.say("HINCRBY h a 1");
        node.say("HINCRBYFLOAT h a 0.5");
        node.say("HSET h b 0");
        expect("1", "hset", "HSETEX h FXX KEEPTTL FIELDS 1 c 0");
        expect("1", "hset", "HSETEX h FIELDS 1 d 0");
        expect("5 -1 5 -1", "HTTL h FIELDS 4 a b c d");
        expect("0", "", "HSETEX h FNX FIELDS 2 x 1 a 1");
        expect("0", "", "HSETEX h PX 1 FXX FIELDS 2 a 1 x 1");
        expect("1", "hset hdel", "HSETEX h PXAT 1 FIELDS 2 d 1 x 1");
        expect("a 2.5 b 0 c 0", "HGETALL h");
    }

    /// The replies of Valkey 9.1.
    @Test
    void nxAndXxAreConditionsOnTheKey() {
        expect("0", "", "HSETEX h XX FIELDS 1 a 1");
        expect("0", "", "HSETEX h NX FXX FIELDS 1 a 1");
        expect("1", "HSETEX h NX PX 10 FIELDS 1 a 1");
        expect("0", "", "HSETEX h NX FIELDS 1 b 2");
        expect("1", "HSETEX h XX XX FNX PX 10 FIELDS 1 b 2");
        node.pass(10);
        expect("0", "HSETEX h XX FIELDS 1 c 3");
        expect("1", "HSETEX h NX FIELDS 1 c 3");
    }

    @Test
    void optionsMayFollowTheFields() {
        expect("1", "HSETEX h FIELDS 2 a 1 EX 2 EX 5 FNX");
        expect("0", "HEXPIRE h 9 FIELDS 1 a NX");
        expect("2", "HGETEX h FIELDS 1 EX PERSIST");
        expect("5 -1", "HTTL h FIELDS 2 a EX");
    }

    @Test
    void valuesAreReadBeforeTheChange() {
        node.say("HSET h a 1 b 2 c 3");
        expect("1 null", "", "HGETEX h FIELDS 2 a x");
        expect("1", "", "HGETEX h PERSIST FIELDS 1 a");
        expect("1 2", "hexpire", "HGETEX h PX 70 FIELDS 2 a b");
        expect("1", "hpersist", "HGETEX h PERSIST FIELDS 1 a");
        expect("-1 70", "HPTTL h FIELDS 2 a b");
        expect("3", "hdel", "HGETEX h EXAT 1 FIELDS 1 c");
        expect("1 null 2", "hdel del", "HGETDEL h FIELDS 3 a a b");
        expect("null", "", "HGETDEL h FIELDS 1 a");
        assertEquals(1, node.tables.metadata().keys(), "only the catalog");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"HEXPIRE h x FIELDS 1 a | not an integer",
            "HEXPIRE h -1 FIELDS 1 a | must be >= 0",
            "HEXPIRE h 9223372036854775807 FIELDS 1 a | invalid expire time in 'hexpire'",
            "HPEXPIREAT h 70368744177664 FIELDS 1 a | invalid expire time in 'hpexpireat'",
            "HEXPIRE h 1 NX XX FIELDS 1 a | Multiple condition",
            "HEXPIRE h 1 FIELDS 0 a | greater than 0",
            "HEXPIRE h 1 NX FIELDS 1 | at least numfields",
            "HTTL h FIELDS 2 a | must match", "HPERSIST h FIELDS -1 a | positive integer",
            "HGETDEL h a 1 a | FIELDS is missing", "HGETEX h EX 1 FIELDS | wrong number",
            "HGETEX h EX 1 PERSIST FIELDS 1 a | Only one of EX",
            "HSETEX h EX 1 KEEPTTL FIELDS 1 a 1 | Only one of EX",
            "HSETEX h FNX FXX FIELDS 1 a 1 | Only one of FXX",
            "HSETEX h FNX EX 1 PX | Only one of EX", "HSETEX h NX XX FIELDS 1 a 1 | syntax",
            "HSETEX h FIELDS 0 a 1 | invalid number", "HSETEX h FIELDS 1 a 1 b | unknown argument",
            "HGETEX h FIELDS 1 a EX | missing expire time", "HSETEX h FIELDS 2 a 1 | wrong number"})
    void wrongArgumentsChangeNothing(String line, String error) {
        node.say("HSET h a 0");
        var before = node.machine.revision();
        var reply = node.say(line);
        assertTrue(reply.startsWith("ERR") && reply.contains(error), reply);
        assertEquals(before, node.machine.revision());
    }

    /// valkey#4732 and valkey#4699
    @Test
    void expiredFieldIsAbsentBeforeItsTimerRuns() {
        node.say("HSETEX h PX 10 FIELDS 2 a 1 b 2");
        node.say("HSET h c 3");
        node.pass(10);
        expect("-2", "", "HPERSIST h FIELDS 1 a");
        expect("0", "", "HDEL h a");
        expect("c c c", "HRANDFIELD h -3");
        node.say("HSET h long " + "x".repeat(65));
        expect("2", "HLEN h");
        expect("0", "HSCAN h 0 MATCH [ab]");
        expect("5", "HINCRBY h a 5");
        expect("-1 -2", "HTTL h FIELDS 2 a b");
    }

    @Test
    void keyLosesItsOwnExpiryTimeWithItsLastField() {
        node.say("HSETEX h PX 10 FIELDS 1 a 1");
        node.write(new Command.Expire(KEY, new Expiry.At(START_MILLIS + 20),
                Command.Expire.When.ALWAYS));
        node.pass(10);
        expect("null", "HRANDFIELD h");
        expect("1", "hexpired del hset", "HSET h a 2");
        node.pass(10);
        expect("2", "HGET h a");
    }

    /// dragonfly#8272
    @Test
    void durationCountsFromTheDateOfItsEntry() {
        node.pass(500);
        node.say("HSETEX h PX 10 FIELDS 1 a 1");
        expect(Long.toString(START_MILLIS + 510), "HPEXPIRETIME h FIELDS 1 a");
    }

    @Test
    void timerRemovesSlicesAndTheDateWaitsForIt() {
        node.say("HSETEX h PX 10 FIELDS 4500 " + numbered("f# v", 0, 4500));
        node.say("HSETEX h PX 20 FIELDS 600 " + numbered("g# v", 0, 600));
        node.pass(10);
        node.pass(-10);
        heard.take();
        int slices = 0;
        for (; node.tick(); slices++)
            expect("600", "HLEN h");
        assertTrue(slices > 1, slices + " slices");
        assertTrue(heard.take().matches("(hexpired ?)+"));
        assertEquals(START_MILLIS, node.dateMillis());
        expect("600", "HLEN h");
        node.pass(20);
        node.tick();
        assertEquals("hexpired del", heard.take());
        node.tickUntilIdle();
        assertEquals(1, node.tables.metadata().keys(), "only the catalog");
    }

    @Test
    @Tag("long")
    void oneHashGetsTheWorkOfAllTimers() {
        node.say("HSET h stays 1");
        for (int i = 0; i < 100_000; i += 1000)
            node.say("HSETEX h PX 10 FIELDS 1000 " + numbered("f# v", i, i + 1000));
        node.pass(10);
        int ticks = node.tickUntilIdle();
        assertTrue(ticks > 20 && ticks < 150, ticks + " ticks");
        expect("stays 1", "HGETALL h");
    }

    @Test
    @Tag("long")
    void timersOfOneEntryShareTheirWork() {
        for (int i = 0; i < 300; i++) {
            node.say("HSETEX h" + i + " PX 10 FIELDS 100 " + numbered("f# v", 0, 100));
            node.say("HSET h" + i + " stays 1");
        }
        node.pass(10);
        heard.take();
        node.tick();
        assertTrue(heard.take().split(" ", -1).length > 200, "most timers have run");
        assertTrue(node.tickUntilIdle() > 5, "each has done only a part");
        assertEquals(301, node.tables.metadata().keys(), "the keys and the catalog");
    }

    @Test
    @Tag("long")
    void timerRemovesFieldsThatCostMoreThanItsShare() {
        var name = "n".repeat(900_000);
        node.say("HSET h stays 1");
        for (int i = 0; i < 6; i++)
            expect("1", "HSETEX h PX 10 FIELDS 1 " + i + name + " v");
        node.pass(10);
        node.tickUntilIdle();
        assertEquals(2, node.tables.metadata().keys(), "the key and the catalog");
    }

    @Test
    void writersOfDatesRemoveExpiredFieldsAsFast() {
        node.say("HSET h stays 1");
        for (int i = 0; i < 500; i += 5) {
            node.say("HSETEX h PX 20 FIELDS 5 " + numbered("f# v", i, i + 5));
            node.pass(1);
        }
        assertEquals(1, node.tickUntilIdle());
    }

    @Test
    void timerFollowsItsKey() {
        node.say("HSETEX h PX 10 FIELDS 1 a 1");
        node.write(new Command.Copy(KEY, Bytes.utf8("copy"), true));
        node.write(new Command.Rename(KEY, Bytes.utf8("moved"), true));
        node.say("MOVE moved 3");
        node.pass(10);
        node.tickUntilIdle();
        assertEquals(1, node.tables.metadata().keys(), "only the catalog");
    }

    @Test
    void compactHashAgreesWithAModel() {
        compareWithModel(12);
    }

    @Test
    @Tag("long")
    void largeHashAgreesWithAModel() {
        compareWithModel(900);
    }

    private void compareWithModel(int names) {
        var random = new SplittableRandom(names);
        var dates = new LinkedHashMap<String, Long>();
        for (int step = 0; step < 400; step++) {
            int from = random.nextInt(names);
            int to = from + 1 + random.nextInt(names / 4);
            var chosen = List.of(numbered("f#", from, to).split(" ", -1));
            var fields = " FIELDS " + chosen.size() + " ";
            long date = node.dateMillis() + 1 + random.nextInt(30);
            switch (random.nextInt(7)) {
                case 0 -> {
                    node.say("HSET h " + numbered("f# v", from, to));
                    chosen.forEach(name -> dates.put(name, Long.MAX_VALUE));
                }
                case 1, 2 -> {
                    node.say("HSETEX h PXAT " + date + fields + numbered("f# v", from, to));
                    chosen.forEach(name -> dates.put(name, date));
                }
                case 3 -> {
                    node.say("HPEXPIREAT h " + date + " LT" + fields + String.join(" ", chosen));
                    chosen.forEach(name -> dates.computeIfPresent(name,
                            (_, before) -> Math.min(before, date)));
                }
                case 4 -> {
                    node.say("HDEL h " + String.join(" ", chosen));
                    chosen.forEach(dates::remove);
                }
                case 5 -> node.pass(random.nextInt(-5, 15));
                default -> node.tick();
            }
            dates.values().removeIf(each -> each <= node.dateMillis());
            expect(Integer.toString(dates.size()), "HLEN h");
            var drawn = node.words("HRANDFIELD h 3");
            assertEquals(Math.min(3, dates.size()), new HashSet<>(drawn).size());
            assertTrue(dates.keySet().containsAll(drawn));
            if (names < 100) {
                expect(String.join(" ", dates.keySet()), "HKEYS h");
            } else if (step % 20 == 0) {
                assertEquals(dates.keySet(), new HashSet<>(node.words("HKEYS h")));
            }
        }
    }
}
