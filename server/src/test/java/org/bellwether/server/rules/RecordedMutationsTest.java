package org.bellwether.server.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.machine.Payload;
import org.junit.jupiter.api.Test;

/// A leader executes every command of the recorded log of version 4, and a replica replays its
/// mutations. [#main] records those as the log of version 5.
class RecordedMutationsTest {
    /// Later versions follow Redis 7.4 in these, and take newer payloads; the differential tests compare them.
    private static final Pattern CORRECTED = Pattern
            .compile("(?i)XREAD|XSETID|XINFO|CLAIM|NOVALUES|RESTORE .*x0f.x00>"
                    + "|[HSZ]SCAN|WITHSCORES|ZSCORE|ZPOPMIN|BIT(COUNT|POS)"
                    + "|(LPOS|B[LRZ]POP).* -?(inf|1e[14]00|9223372036854775)");

    private final RecordingLeader leader = new RecordingLeader();
    private int comparedOutcomes;

    /// @param args the name of the commit, and the directory of the recordings
    static void main(String[] args) throws IOException {
        var test = new RecordedMutationsTest();
        test.playAll();
        new Recording(args[0], test.leader.appended()).write(Path.of(args[1], "version-5.gz"));
    }

    @Test
    void theReplicaGetsTheLeadersRows_andTheCallersTheOutcomesOfVersion4() throws IOException {
        playAll();

        assertTrue(comparedOutcomes > 8_500 && leader.largeWrites() > 5,
                comparedOutcomes + " outcomes, " + leader.largeWrites() + " large writes");
    }

    private void playAll() throws IOException {
        for (var entry : Recording.read("version-4").entries()) {
            var payload = ProgramParts.decode(entry.payload());
            if (Payload.isMarker(entry.payload())) {
                leader.appendMarker(Payload.marker());
            } else if (payload.commands().isEmpty()) {
                var tick = leader.open(payload.stamp());
                tick.removeDue(payload.expiredKeys());
                leader.append(entry.source(), tick);
            } else {
                execute(entry, payload);
            }
        }
    }

    private void execute(Recording.Entry recorded, Payload payload) {
        var outcomes = new ArrayList<Outcome>();
        var asBefore = leader.replica().tryOut(recorded.payload());
        var entry = leader.open(payload.stamp());
        for (var command : payload.commands()) {
            if (entry.isFull()) {
                leader.append(recorded.source(), entry);
                entry = leader.open(payload.stamp());
            }
            outcomes.add(entry.perform(command, (_, _) -> Bytes.EMPTY));
        }
        leader.append(recorded.source(), entry);
        // Version 5 has other limits.
        if (asBefore.toString().contains("over the limit")
                || CORRECTED.matcher(recorded.source()).find())
            return;
        assertEquals(asBefore.stream().map(RecordedMutationsTest::withoutEncoding).toList(),
                outcomes.stream().map(RecordedMutationsTest::withoutEncoding).toList(),
                recorded.source());
        comparedOutcomes++;
    }

    /// Version 4 reports no listpack for a small list or set.
    private static String withoutEncoding(Outcome outcome) {
        return StableText.of(outcome).replaceAll("(list|set) as (quicklist|hashtable|listpack)",
                "$1");
    }
}
