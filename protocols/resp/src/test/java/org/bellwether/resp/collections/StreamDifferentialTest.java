package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsRedis
class StreamDifferentialTest extends CollectionDifferential {
    /// Later than the clock, so that `*` gives the same IDs in both servers.
    private static final String FUTURE = "9000000000000";
    private static final String LARGEST = "18446744073709551615";
    /// Idle times in these tests are near 0 or near a multiple of this.
    private static final long LONG_MILLIS = 1_000_000;

    /// Whether this conversation has tried to set the highest deleted ID of a stream.
    private boolean setsDeletedId;
    /// Whether it has sent `XIDMPRECORD`. Redis dates such a message by its ID, which is decades
    /// old here, and forgets it whenever its timer runs next.
    private boolean recordsOldMessage;

    @Override
    boolean includes(DocumentedCommand command) {
        return command.group().equals("stream");
    }

    @Override
    List<String> setUp() {
        setsDeletedId = false;
        recordsOldMessage = false;
        return List.of("XADD k1 1-0 a 1", "XADD k1 1-1 b 2 c 3", "XADD k1 2-0 a 4",
                "XADD k1 3-1 a 5", "XADD k1 4-0 a 6", "XGROUP CREATE k1 g 0",
                "XGROUP CREATE k1 h 2", "XREADGROUP GROUP g c COUNT 2 STREAMS k1 >",
                "XREADGROUP GROUP g d COUNT 1 STREAMS k1 >", "XGROUP CREATE k2 g $ MKSTREAM");
    }

    @Override
    String value(String command, Parameter parameter) {
        return switch (parameter.name()) {
            case "group", "groupname" -> oneOf(List.of("g", "g", "g", "h", "i"));
            case "consumer", "consumername" -> oneOf(List.of("c", "d", "e", ""));
            case "min-idle-time" -> oneOf(List.of("0", "0", "-1", "500000"));
            case "ms" -> oneOf(List.of("0", "-5", "1000000"));
            case "unix-time-milliseconds" -> oneOf(List.of("-1", "1000", FUTURE));
            case "threshold" -> oneOf(List.of("0", "1", "2", "4", "5", "9", "3-1"));
            case "start" -> oneOf(List.of("-", "0", id(), "(" + id()));
            case "end" -> oneOf(List.of("+", "9", id(), "(" + id()));
            case "id", "last-id", "max_deleted_entry_id" -> switch (command) {
                case "xadd" -> oneOf(List.of(id(), random.nextInt(9) + "-*", "5", FUTURE + "-*"));
                case "xread" -> oneOf(List.of(id(), id(), id(), "$"));
                case "xreadgroup" -> oneOf(List.of(id(), "0", ">", ">"));
                default -> id();
            };
            default -> super.value(command, parameter);
        };
    }

    private String id() {
        if (random.nextInt(12) > 0) return random.nextInt(6) + oneOf(List.of("", "-0", "-1"));
        return oneOf(List.of("-", "+", "$", ">", "1-", "1-2-3", "01-+1", "4-*", FUTURE, LARGEST,
                "4-" + LARGEST, LARGEST + "-" + LARGEST, "18446744073709551616"));
    }

    @Override
    @Nullable
    List<String> adjusted(List<String> request) {
        // The clock decides which of the entries with nearly the same idle time are the first.
        if (request.contains("CLAIM") && request.contains("COUNT")) return null;
        if (!isRecent) limitEntriesRead(request);
        recordsOldMessage |= request.getFirst().equals("xidmprecord");
        setsDeletedId |= request.contains("MAXDELETEDID");
        // A node takes the highest deleted ID for that of an entry, and `MINID ~` stops before it.
        // Redis knows whether such an entry existed.
        if (setsDeletedId && request.contains("MINID") && request.contains("~")
                && hasDeletedId(request.get(1)))
            request.replaceAll(word -> word.equals("~") ? "=" : word);
        if (!request.getFirst().equals("xadd")) return request;
        // An ID from the clock would differ.
        if (request.contains("*") && !isAheadOfClock(request.get(1))) {
            request.replaceAll(word -> word.equals("*") ? FUTURE : word);
        }
        return request;
    }

    /// Redis 8.8 lowers `ENTRIESREAD` to the number of entries that were added; 7.4 does not.
    private void limitEntriesRead(List<String> request) {
        for (int i = 3; i < request.size(); i++) {
            if (!request.get(i - 1).equals("ENTRIESREAD") || !request.get(i).matches("[0-9]"))
                continue;
            var added = Pattern.compile("entries-added, (\\d+)").matcher(info(request.get(2)));
            int most = added.find() ? Integer.parseInt(added.group(1)) : 0;
            request.set(i, Integer.toString(Math.min(most, Integer.parseInt(request.get(i)))));
        }
    }

    private boolean hasDeletedId(String key) {
        return Pattern.compile("max-deleted-entry-id, (?!0-0)").matcher(info(key)).find();
    }

    private boolean isAheadOfClock(String key) {
        return info(key).contains("last-generated-id, " + FUTURE);
    }

    private String info(String key) {
        return askRedis("XINFO", "STREAM", key).toString();
    }

    @Override
    boolean areAlike(List<String> request, Object theirReply, Object ourReply) {
        return switch (request.getFirst().toLowerCase(Locale.ROOT)) {
            case "xinfo" -> isAlike(theirReply, ourReply, false);
            case "xpending" -> isAlike(theirReply, ourReply, true);
            case "xreadgroup" -> request.contains("CLAIM")
                    && isAlike(withTiesById(theirReply), withTiesById(ourReply), true);
            // After the last sequence number, Redis 7.4 gives a wrong reason. Ours is that of 8.8.
            case "xadd" -> request.stream().anyMatch(word -> word.endsWith("-*"))
                    && theirReply.equals("-ERR Elements are too large to be stored")
                    && ourReply.equals("-ERR The ID specified in XADD is equal or smaller than the"
                            + " target stream top item");
            default -> false;
        };
    }

    /// Sorts neighbouring claimed entries by ID if their idle times are nearly the same.
    private static Object withTiesById(Object reply) {
        if (!(reply instanceof List<?> list)) return reply;
        if (list.stream().anyMatch(each -> roughIdleTime(each) < 0))
            return list.stream().map(StreamDifferentialTest::withTiesById).toList();
        var entries = new ArrayList<Object>(list);
        int from = 0;
        for (int i = 1; i <= list.size(); i++) {
            if (i < list.size() && roughIdleTime(list.get(i)) == roughIdleTime(list.get(from)))
                continue;
            entries.subList(from, i).sort(Comparator.comparing(Object::toString));
            from = i;
        }
        return entries;
    }

    /// Returns -1 for anything but an entry with an idle time.
    private static long roughIdleTime(Object part) {
        return part instanceof List<?> entry && entry.size() == 4
                && entry.get(2) instanceof Long idle ? idle / LONG_MILLIS : -1;
    }

    /// Compares replies, except for small differences of times and for the numbers of Redis's nodes.
    private boolean isAlike(Object theirPart, Object ourPart, boolean isIdleTimeThird) {
        if (!(theirPart instanceof List<?> theirList && ourPart instanceof List<?> ourList))
            return theirPart.equals(ourPart);
        var one = withoutNewerFields(theirList);
        var other = withoutNewerFields(ourList);
        if (one.size() != other.size()) return false;
        for (int i = 0; i < one.size(); i++) {
            var name = i == 0 ? "" : one.get(i - 1).toString();
            if (name.startsWith("radix-tree-")) continue;
            if (recordsOldMessage && name.matches("[pi]ids-tracked")) continue;
            boolean isSame = one.get(i) instanceof Long their && other.get(i) instanceof Long our
                    && (their > LONG_MILLIS || name.equals("idle")
                            || name.equals("inactive") && their >= 0 && our >= 0
                            || isIdleTimeThird && i == 2)
                                    ? Math.abs(their - our) < LONG_MILLIS / 10
                                    : isAlike(one.get(i), other.get(i), isIdleTimeThird);
            if (!isSame) return false;
        }
        return true;
    }

    /// Returns the fields of `XINFO` that one side lacks, or that it has corrected.
    private Set<String> newerFields() {
        return isRecent
                ? Set.of()
                : Set.of("idmp-duration", "idmp-maxsize",
                        "pids-tracked", "iids-tracked", "iids-added", "iids-duplicates",
                        "nacked-count");
    }

    private List<?> withoutNewerFields(List<?> reply) {
        var rest = new ArrayList<Object>(reply);
        for (var field : newerFields()) {
            int at = rest.indexOf(field);
            if (at >= 0 && at + 1 < rest.size()) rest.subList(at, at + 2).clear();
        }
        return rest;
    }

    void assertSameLines(String... lines) throws IOException {
        for (var line : lines)
            assertSame(line.split(" ", -1));
    }

    @Test
    void rareArgumentsAreTreatedAsInRedis() throws IOException {
        for (int protocol = 2; protocol <= 3; protocol++) {
            reset(protocol);
            assertSameLines("XADD s 0-* a 1", "XADD s 5-" + LARGEST + " a 1", "XADD s 4-* a 1",
                    "XADD s 5-* a 1",
                    "XADD s " + FUTURE + "-" + LARGEST + " a 1", "XADD s * a " + "v".repeat(200),
                    "XADD s MAXLEN 1 MINID 1 * a 1", "XADD s LIMIT 0 * a 1", "XADD s MAXLEN ~ 1",
                    "XGROUP CREATE s g 0 ENTRIESREAD 1", "XGROUP SETID s g - ENTRIESREAD -1",
                    "XGROUP CREATE s h 0 MKSTREAM MKSTREAM MKSTREAM MKSTREAM",
                    "XGROUP SETID s g 0 ENTRIESREAD 1 ENTRIESREAD 1",
                    "XREADGROUP GROUP g c COUNT 1 STREAMS s s s > > 0",
                    "XCLAIM s g d 0 0-1 0-1 LASTID " + FUTURE, "XCLAIM s g d 0 0-1 LASTID x",
                    "XDEL s 0-1", "XREADGROUP GROUP g d STREAMS s 0", "XINFO STREAM s FULL",
                    "XAUTOCLAIM s g e 0 - COUNT 576460752303423488",
                    "XAUTOCLAIM s g e 0 - COUNT 1000000", "XINFO GROUPS s",
                    "XINFO CONSUMERS s a\r\nb", "XINFO CONSUMERS s a\0b", "XREAD NOACK STREAMS s 0",
                    "XREAD GROUP g c STREAMS s 0", "XREADGROUP COUNT 1 COUNT 1 STREAMS s 0",
                    "XADD s " + LARGEST + "-" + LARGEST + " a 1", "XADD s * a 1",
                    "XRANGE s (" + LARGEST + "-" + LARGEST + " +", "XRANGE s - (0-0",
                    "XREVRANGE s + -");
        }
    }

    @Test
    void approximateTrimmingRemovesHundredsOfEntries() throws IOException {
        reset(2);
        fill(450, "v");
        assertSameLines("XTRIM s MAXLEN ~ 351", "XTRIM s MAXLEN ~ 0 LIMIT 99",
                "XTRIM s MAXLEN ~ 0 LIMIT 199", "XADD s MINID ~ 201 451 f v",
                "XTRIM s MAXLEN ~ 1", "XTRIM s MAXLEN ~ 0", "XINFO STREAM s");
    }

    @Test
    void approximateTrimmingStopsBeforeTheHighestDeletedId() throws IOException {
        reset(2);
        assertSameLines("XADD s 1 f v", "XADD s 5 f v", "XDEL s 5", "XTRIM s MINID ~ 3",
                "XTRIM s MINID ~ 6", "XADD s 7 f v", "XSETID s 9 MAXDELETEDID 9");
        assertEquals(1L, theirs.say("XTRIM s MINID ~ 8"));
        assertEquals(0L, ours.say("XTRIM s MINID ~ 8"));
    }

    @Test
    void idsComeFromTheClock() throws IOException {
        reset(2);
        var id = (String) ours.say("XADD s * a 1");
        long millis = Long.parseLong(id.substring(0, id.indexOf('-')));
        assertTrue(Math.abs(System.currentTimeMillis() - millis) < LONG_MILLIS, id);
    }

    @Test
    void groupReadThatFindsNothingChangesNothing() throws IOException {
        reset(2);
        assertSameLines("XGROUP CREATE s g 0 MKSTREAM", "XGROUP CREATECONSUMER s g c");
        ours.say("WATCH s");
        ours.say("XREADGROUP GROUP g c STREAMS s s > 0");
        ours.say("XREADGROUP GROUP g new STREAMS s >");
        ours.say("MULTI");
        assertEquals(List.of(), ours.say("EXEC"));
    }

    @Test
    @Tag("long")
    void largeStreamWithGroupsStaysAsInRedis() throws IOException {
        reset(2);
        random = new SplittableRandom(1);
        int last = 8_000;
        fill(last, "v".repeat(150));
        assertSameLines("XGROUP CREATE s g0 0", "XGROUP CREATE s g1 0");
        for (int i = 0; i < 3_000; i++) {
            var group = " g" + random.nextInt(2) + " ";
            var consumer = "c" + random.nextInt(4);
            int id = random.nextInt(last);
            assertSameLines(switch (random.nextInt(i % 50 == 0 ? 12 : 9)) {
                case 0 -> "XREADGROUP GROUP" + group + consumer + " COUNT 40 STREAMS s >";
                case 1 -> "XREADGROUP GROUP" + group + consumer + " COUNT 9 STREAMS s " + id;
                case 2 -> "XACK s" + group + id + " " + (id + 1);
                case 3 -> "XDEL s " + id;
                case 4 -> "XAUTOCLAIM s" + group + consumer + " 0 " + id + " COUNT 20";
                case 5 -> "XPENDING s" + group + id + " + 20 " + consumer;
                case 6 -> "XREVRANGE s " + id + " - COUNT 20";
                case 7 -> "XINFO GROUPS s";
                case 8 -> "XADD s " + ++last + " f v";
                case 9 -> "XGROUP DELCONSUMER s" + group + consumer;
                case 10 -> "XTRIM s MINID " + i;
                default -> "XPENDING s" + group.stripTrailing();
            });
        }
        assertSameLines("XGROUP DESTROY s g0", "XINFO STREAM s FULL COUNT 0");
    }

    @Test
    @Tag("long")
    void longBacklogIsDeliveredInParts() throws IOException {
        reset(2);
        int entries = 20_000;
        fill(entries, "v");
        ours.say("XGROUP CREATE s g 0");
        var parts = new ArrayList<Integer>();
        while (ours.say("XREADGROUP GROUP g c STREAMS s >") instanceof List<?> streams)
            parts.add(((List<?>) ((List<?>) streams.getFirst()).get(1)).size());
        assertEquals(entries, parts.stream().mapToInt(Integer::intValue).sum());
        assertTrue(parts.getFirst() >= 1_000, parts::toString);
        assertEquals((long) entries, ours.say("XGROUP DELCONSUMER s g c"));
    }

    /// Adds entries with IDs from 1 on to the stream `s`.
    private void fill(int entries, String value) throws IOException {
        for (var client : List.of(theirs, ours)) {
            for (int from = 1; from <= entries; from += 50) {
                for (int id = from; id < from + 50; id++)
                    client.send("XADD", "s", Integer.toString(id), "f", value);
                for (int id = from; id < from + 50; id++)
                    assertEquals(id + "-0", client.read());
            }
        }
        skipEvents();
    }
}
