package org.bellwether.server.rules;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.contract.KeyStatistics;
import org.bellwether.contract.ProgramRunner;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.OutcomeFields;
import org.bellwether.machine.Machine;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.Payload;
import org.bellwether.machine.range.RangePage;
import org.bellwether.machine.views.StoredKey;
import org.bellwether.storage.Stamp;

/// Performs the requests of the [CoordinationScenario] on a leader, and records the log and the
/// answers.
final class CoordinationRecorder {
    static final String LOG = "version-5-coordination";
    /// Its entries are requests: the payload is a command as a replica forwards it, or empty, and
    /// the effects are the outcome.
    static final String ANSWERS = "version-5-coordination-answers";
    private static final long START_DATE_MILLIS = 1_800_000_000_000L;

    private final RecordingLeader leader = new RecordingLeader();
    private final List<Recording.Entry> answers = new ArrayList<>();
    private String topic = "";
    private long millis = 1;

    /// @param args the name of the commit, and the directory of the recordings
    static void main(String[] args) throws IOException {
        var recorder = play();
        new Recording(args[0], recorder.leader.appended()).write(Path.of(args[1], LOG + ".gz"));
        new Recording(args[0], recorder.answers).write(Path.of(args[1], ANSWERS + ".gz"));
        Stream.concat(recorder.leader.appended().stream(), recorder.answers.stream()).forEach(
                entry -> System.out.print(entry.source() + "\n" + entry.effects().indent(4)));
    }

    static CoordinationRecorder play() {
        var recorder = new CoordinationRecorder();
        new CoordinationScenario(recorder).play();
        return recorder;
    }

    List<Recording.Entry> answers() {
        return answers;
    }

    List<Recording.Entry> log() {
        return leader.appended();
    }

    void upgrade(int version) {
        millis++;
        leader.appendMarker(Payload.upgrade(version, now()));
    }

    /// Returns the state machine of the replica, which has applied every entry.
    Machine state() {
        return leader.replica().machine();
    }

    /// Names the following requests in the recordings.
    void begin(String newTopic) {
        topic = newTopic;
    }

    /// Performs a write. A script publishes its code as a message.
    void write(Command command) {
        write(command, (code, draft) -> {
            draft.publish(Bytes.utf8("channel"), code);
            return Bytes.EMPTY;
        });
    }

    void write(Command command, ProgramRunner runner) {
        var name = command.getClass().getSimpleName();
        var encoded = CommandCodec.encode(command);
        append(name, entry -> addAnswer(name, encoded,
                entry.perform(CommandCodec.decode(encoded, state().calls()), runner)));
    }

    void read(RangeRead read) {
        try (var view = leader.replica().view()) {
            addAnswer("RangeRead", new byte[0], RangePage.of(view, read));
        }
    }

    /// Reads all changes that a watch can still get, if they are in the one history of version 5.
    void readHistory() {
        if (state().version() > 5) return;
        var extent = ProgramParts.historyOf(state());
        for (long number = extent.firstPage(); number < extent.nextPage(); number++) {
            var page = ProgramParts.historyPage(state(), number);
            addAnswer("history", new byte[0], new Outcome.Applied(
                    new Result.Changes(page.events(), page.last()), extent.goneThrough()));
        }
    }

    /// Advances the clocks, and removes what is due.
    void pass(Duration time) {
        advanceClocks(time);
        append("tick",
                entry -> entry.removeDue(leader.replica().expiredRows(now(), Limits.DUE_KEYS_MAX)));
    }

    /// The keys that expire meanwhile stay in the tables.
    void advanceClocks(Duration time) {
        millis += time.toMillis();
    }

    /// Evicts a key, unless it has changed since that revision.
    void evict(int database, Bytes key, Revision modified) {
        var chosen = new StoredKey(new KeyStatistics.KeySize(database, key, "string", 1), modified,
                Versioned.NEVER, false);
        append("evict", entry -> entry.evict(new ArrayDeque<>(List.of(chosen)),
                state().catalog().settings(), 1));
    }

    void append(String name, Consumer<OpenEntry> work) {
        millis++;
        var source = source(name);
        var entry = leader.open(now());
        work.accept(entry);
        leader.append(source, entry);
    }

    private Stamp now() {
        return new Stamp(millis, START_DATE_MILLIS + millis);
    }

    private String source(String name) {
        return topic + ", request " + answers.size() + ": " + name;
    }

    private void addAnswer(String name, byte[] request, Outcome outcome) {
        answers.add(new Recording.Entry(source(name), request, text(outcome)));
    }

    /// Returns the outcome in the format between nodes. The wording of a message may change.
    private static String text(Outcome outcome) {
        Object part = outcome instanceof Outcome.Refused(var why)
                ? why
                : outcome.orThrow().result();
        var kind = part.getClass().getSimpleName();
        if (part instanceof Refusal.Conflict || part instanceof Refusal.Malformed) return kind;
        var encoded = new FieldWriter(64);
        OutcomeFields.write(encoded, outcome);
        return kind + " " + StableText.shortened(HexFormat.of().formatHex(encoded.toBytes()), 80);
    }
}
