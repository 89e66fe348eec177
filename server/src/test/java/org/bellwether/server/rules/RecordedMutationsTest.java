package org.bellwether.server.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.machine.DirectHost;
import org.bellwether.machine.FinishedEntry;
import org.bellwether.machine.Layers;
import org.bellwether.machine.Machine;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.Payload;
import org.bellwether.machine.WriteLimits;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;
import org.junit.jupiter.api.Test;

/// A leader executes every command of the recorded log of version 4, and a replica replays its
/// mutations. [#main] records those as the log of version 5.
class RecordedMutationsTest {
    /// Version 5 follows Redis 7.4 in these, and takes newer payloads; the differential tests compare them.
    private static final Pattern CORRECTED = Pattern
            .compile("(?i)XREAD|XSETID|XINFO|CLAIM|NOVALUES|RESTORE .*x0f.x00>");
    /// Entries that the leader has executed and not applied.
    private static final int LAYERS = 3;
    private static final WriteLimits LIMITS = new WriteLimits(
            Limits.DEFAULT.forWritesOf(Limits.WRITE_BYTES_MIN), 16 * 1024);

    private final ObservedMachine replica = new ObservedMachine();
    private final MemoryStorage tables = new MemoryStorage();
    private final Machine machine = ProgramParts.newMachine(tables);
    private final Layers layers = new Layers(machine, tables);
    private int layerCount;
    private final List<Recording.Entry> appended = new ArrayList<>();
    private int comparedOutcomes;
    private int largeWrites;

    /// @param args the name of the commit, and the folder of the recordings
    static void main(String[] args) throws IOException {
        var test = new RecordedMutationsTest();
        test.playAll();
        new Recording(args[0], test.appended).write(Path.of(args[1], "version-5.gz"));
    }

    @Test
    void theReplicaGetsTheLeadersRows_andTheCallersTheOutcomesOfVersion4() throws IOException {
        playAll();

        assertTrue(comparedOutcomes > 9_000 && largeWrites > 5,
                comparedOutcomes + " outcomes, " + largeWrites + " large writes");
    }

    private void playAll() throws IOException {
        var upgrade = Payload.upgrade(RulesVersion.V5, new Stamp(1, 1));
        machine.apply(1, upgrade);
        append("upgrade 5", upgrade);
        for (var entry : Recording.read(getClass().getResourceAsStream("/rules/version-4.gz"))
                .entries()) {
            var payload = ProgramParts.decode(entry.payload());
            if (Payload.isMarker(entry.payload())) {
                appendWithLayer("marker", Payload.marker(),
                        machine.layerOf(layers, Payload.marker()));
            } else if (payload.commands().isEmpty()) {
                var tick = open(payload.stamp());
                tick.removeDue(payload.expiredKeys());
                append(entry.source(), tick);
            } else {
                execute(entry, payload);
            }
            assertEquals(replica.metadata().withAppliedIndex(0), layers.metadata(), entry.source());
        }
    }

    private void execute(Recording.Entry recorded, Payload payload) {
        var outcomes = new ArrayList<Outcome>();
        var asBefore = replica.tryOut(recorded.payload());
        var entry = open(payload.stamp());
        for (var command : payload.commands()) {
            if (entry.isFull()) {
                append(recorded.source(), entry);
                entry = open(payload.stamp());
            }
            outcomes.add(entry.perform(command, (_, _) -> Bytes.EMPTY));
        }
        append(recorded.source(), entry);
        // Version 5 has other limits.
        if (asBefore.toString().contains("over the limit")
                || CORRECTED.matcher(recorded.source()).find())
            return;
        assertEquals(asBefore.stream().map(StableText::of).toList(),
                outcomes.stream().map(StableText::of).toList(), recorded.source());
        comparedOutcomes++;
    }

    private OpenEntry open(Stamp stamp) {
        return machine.open(layers, stamp, LIMITS, new DirectHost(layers)).get();
    }

    private void append(String source, OpenEntry entry) {
        if (!entry.isNeeded()) return;
        var executed = entry.finish();
        var mutations = executed.mutations();
        if (executed.layer() != null) {
            appendWithLayer(source, MutationPayload.whole(executed.stamp(), mutations),
                    executed.layer());
            return;
        }
        largeWrites++;
        commitLayers(0);
        var payloads = new ArrayList<byte[]>();
        for (int i = 0; i < mutations.size(); i++)
            payloads.add(MutationPayload.piece(i, mutations.get(i)));
        payloads.add(MutationPayload.lastPiece(executed.stamp(), mutations.size(),
                executed.bytes()));
        for (var payload : payloads) {
            machine.apply(tables.appliedIndex() + 1, payload);
            append(source, payload);
        }
    }

    private void appendWithLayer(String source, byte[] payload, FinishedEntry layer) {
        layers.add(layer);
        layerCount++;
        append(source, payload);
        commitLayers(LAYERS);
    }

    private void commitLayers(int left) {
        for (; layerCount > left; layerCount--) {
            assertTrue(machine.commitLayer(tables.appliedIndex() + 1, layers.oldest()));
            assertTrue(layers.removeOldest());
        }
    }

    private void append(String source, byte[] payload) {
        appended.add(new Recording.Entry(source, payload, replica.apply(payload)));
    }
}
