package org.bellwether.redis.hash;

import static org.bellwether.redis.Calls.numbered;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import org.bellwether.machine.LeadingMachine;
import org.junit.jupiter.api.Test;

/// Scans and random choice, which hashes and sets share.
class ScanAndChoiceTest {
    private final LeadingMachine node = new LeadingMachine();

    /// kvrocks#1305
    @Test
    void cursorIsANumberThatAnotherNodeContinuesWhileMembersChange() {
        var nodes = List.of(node, new LeadingMachine());
        nodes.forEach(each -> each.say("SADD s " + numbered("stays#", 0, 600)));
        var found = new ArrayList<String>();
        long cursor = 0;
        int pages = 0;
        do {
            var scanned = nodes.get(pages++ % 2);
            scanned.say("SADD s " + numbered("other#", 20 * pages, 20 * pages + 40));
            scanned.say("SREM s " + numbered("other#", 20 * pages - 40, 20 * pages - 20));
            var page = scanned.words("SSCAN s " + cursor + " COUNT 50 MATCH stays*");
            cursor = Long.parseUnsignedLong(page.getFirst());
            found.addAll(page.subList(1, page.size()));
        } while (cursor != 0);
        assertTrue(pages > 10, pages + " pages");
        assertEquals(600, found.size());
        assertEquals(600, new HashSet<>(found).size());
    }

    @Test
    void namesWithOneHashAreOnOnePage() {
        node.say("SADD s m35298 m66031");
        assertEquals("0 m35298 m66031", node.say("SSCAN s 0 COUNT 1"));
    }

    @Test
    void pageEndsBeforeItsReplyIsTooLong() {
        for (int i = 0; i < 4; i++)
            node.say("HSET h f" + i + " " + "v".repeat(600_000));
        var page = node.words("HSCAN h 0 COUNT " + Long.MAX_VALUE);
        assertEquals(1 + 2 * 2, page.size());
        assertEquals("0", node.words("HSCAN h " + page.getFirst()).getFirst());
    }

    /// kvrocks#2014 and dragonfly#3018
    @Test
    void everyMemberIsDrawnAboutAsOften() {
        node.say("SADD s " + numbered("m#", 0, 5));
        var counts = new TreeMap<String, Integer>();
        for (int i = 0; i < 250; i++) {
            var popped = node.say("SPOP s");
            node.say("SADD s " + popped);
            counts.merge("popped " + popped, 1, Integer::sum);
            counts.merge("one " + node.say("SRANDMEMBER s"), 1, Integer::sum);
            counts.merge("second " + node.words("SRANDMEMBER s 3").get(1), 1, Integer::sum);
            counts.merge("repeated " + node.words("SRANDMEMBER s -9").getLast(), 1, Integer::sum);
        }
        assertEquals(4 * 5, counts.size());
        assertTrue(counts.values().stream().allMatch(each -> each > 25 && each < 75),
                counts::toString);
    }

    @Test
    void allNodesPopTheSameMembersOnce() {
        var other = new LeadingMachine();
        var found = new HashSet<String>();
        for (var each : List.of(node, other))
            each.say("SADD s " + numbered("m#", 0, 2600));
        for (int count : List.of(7, 2001, 1000)) {
            var popped = node.words("SPOP s " + count);
            assertEquals(popped, other.words("SPOP s " + count));
            popped.forEach(member -> assertTrue(found.add(member), member));
            assertEquals(Integer.toString(2600 - found.size()), node.say("SCARD s"));
        }
        assertEquals(2600, found.size());
    }

    @Test
    void hugeCountIsRefused() {
        node.say("SADD s a");
        assertTrue(node.say("SRANDMEMBER s -9223372036854775807").contains("over the limit"));
    }

    @Test
    void addingAMemberAgainIsNoChange() {
        node.say("SADD s a");
        var before = node.machine.revision();
        for (var line : List.of("SADD s a", "SREM s b", "SMOVE s s a", "SMOVE s t b", "SPOP s 0"))
            node.say(line);
        assertEquals(before, node.machine.revision());
    }
}
