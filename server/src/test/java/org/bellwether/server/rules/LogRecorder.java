package org.bellwether.server.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.machine.Payload;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.Stamp;

/// Plays the leader: makes entries from the scripts, applies them, and writes the [Recording]. It
/// prints each entry with its effects. See `src/test/rules/README.md`.
final class LogRecorder {
    private static final long FIRST_DATE_MILLIS = 1_800_000_000_000L;
    private static final int SOURCE_CHARS_MAX = 200;
    private static final Pattern VALUE = Pattern
            .compile("<(ms|s)([-+]\\d+)>|<revision:(?:(\\d+):)?([^>]+)>|<reply>");

    private final ObservedMachine machine = new ObservedMachine();
    private final Variants variants = new Variants();
    private final List<Recording.Entry> entries = new ArrayList<>();
    private long elapsedMillis = 1_000;
    private long dateMillis = FIRST_DATE_MILLIS;
    private int version;
    private String script = "";
    private int database;
    private boolean isResp3;
    private byte[] reply = {};

    /// @param args the name of the commit, the directory of the scripts, and that of the recordings
    static void main(String[] args) throws IOException {
        var recorder = new LogRecorder();
        try (var files = Files.list(Path.of(args[1]))) {
            for (var file : files.sorted().toList())
                recorder.playScript(file);
        }
        new Recording(args[0], recorder.entries)
                .write(Path.of(args[2], "version-" + ProgramParts.newestVersion() + ".gz"));
    }

    private void playScript(Path file) throws IOException {
        script = file.getFileName().toString();
        var lines = Files.readString(file).replace("\n    ", " ").lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
        int end = lines.indexOf("end of varied lines");
        if (end >= 0) playVaried(lines.subList(0, end));
        lines.subList(end + 1, lines.size()).forEach(this::play);
    }

    private void playVaried(List<String> lines) {
        reset(0, false);
        lines.forEach(this::play);
        reset(3, true);
        lines.forEach(this::play);
        reset(0, false);
        for (var line : lines) {
            play(line);
            var saved = reply;
            variants.of(ScriptWords.split(line)).forEach(this::playVariant);
            reply = saved;
        }
        reset(0, false);
    }

    private void reset(int nextDatabase, boolean usesResp3) {
        database = nextDatabase;
        isResp3 = usesResp3;
        play("clear");
        play("put a-string text && RPUSH a-list 1 && HSET a-hash 1 2 && SADD a-set 1"
                + " && ZADD a-zset 1 2 && XADD a-stream 1-1 f v");
    }

    private void playVariant(List<String> call) {
        try {
            appendCommands(String.join(" ", call));
        } catch (IllegalArgumentException _) {
            // A node refuses this call before it reaches the log.
        }
    }

    private void play(String line) {
        var words = line.split(" ", 3);
        switch (words[0]) {
            case "repeat" -> {
                for (int i = 1; i <= Integer.parseInt(words[1]); i++)
                    play(words[2].replace("%", Integer.toString(i)));
            }
            case "upgrade" -> {
                version = Math.max(version, Integer.parseInt(words[1]));
                append(line, Payload.upgrade(Integer.parseInt(words[1]), stamp()));
            }
            case "marker" -> append(line, Payload.marker());
            case "wait" -> {
                elapsedMillis += Long.parseLong(words[1]);
                dateMillis += Long.parseLong(words[1]);
            }
            case "shift-date" -> dateMillis += Long.parseLong(words[1]);
            case "shift-elapsed" -> elapsedMillis += Long.parseLong(words[1]);
            case "tick" -> appendRows(line, machine.expiredRows(stamp(), Limits.DUE_KEYS_MAX));
            case "name-all-rows" -> appendRows(line, machine.rows());
            case "undated" ->
                append(line, Payload.expiredKeys(new Stamp(elapsedMillis, 0), List.of()));
            case "damage" -> {
                var payload = ScriptWords.bytes(withValues(words[1])).array();
                for (var corrupt : variants.ofPayload(payload))
                    appendCommands("RESTORE damaged 0 " + corrupt + " REPLACE");
            }
            default -> appendCommands(line);
        }
    }

    private Stamp stamp() {
        return new Stamp(elapsedMillis, version < CommitMetadata.DATES_VERSION ? 0 : dateMillis);
    }

    private void appendRows(String line, List<Bytes> rowKeys) {
        append(line, Payload.expiredKeys(stamp(), rowKeys));
    }

    private void appendCommands(String line) {
        var commands = new CommandParser(database, isResp3, stamp().clockMillis())
                .commands(ScriptWords.split(withValues(line)));
        for (var command : commands) {
            var refusal = Limits.DEFAULT.check(command);
            if (refusal != null) throw new IllegalArgumentException(refusal + ": " + line);
        }
        append(line, Payload.of(stamp(), commands.stream().map(ProgramParts::encode).toList()));
        keepReply(machine.outcomes().getLast());
    }

    private String withValues(String line) {
        return ScriptWords.replace(VALUE, line, this::value);
    }

    private String value(MatchResult found) {
        if (found.group(1) != null) {
            long now = stamp().clockMillis() / (found.group(1).equals("s") ? 1_000 : 1);
            return Long.toString(now + Long.parseLong(found.group(2)));
        }
        if (found.group(4) == null) return ScriptWords.escape(reply);
        int in = found.group(3) == null ? database : Integer.parseInt(found.group(3));
        return Long.toString(machine.modified(in, ScriptWords.bytes(found.group(4))).number());
    }

    /// Keeps the first bulk string of a read's reply: a payload of `DUMP`, or a cursor.
    private void keepReply(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied(Result.Steps(var steps), var _)
                && steps.getLast() instanceof Outcome.Applied(Result.Output(var bytes), var _)))
            return;
        var bulk = Pattern.compile("\\$(\\d+)\r\n").matcher(new String(bytes.array(), ISO_8859_1));
        if (!bulk.find()) return;
        reply = Arrays.copyOfRange(bytes.array(), bulk.end(),
                bulk.end() + Integer.parseInt(bulk.group(1)));
    }

    private void append(String line, byte[] payload) {
        var source = script + (isResp3 ? ", RESP3 in database " + database : "") + ": "
                + line.substring(0, Math.min(line.length(), SOURCE_CHARS_MAX));
        var effects = machine.apply(payload);
        entries.add(new Recording.Entry(source, payload, effects));
        System.out.println(source + "\n" + effects.indent(4));
    }
}
