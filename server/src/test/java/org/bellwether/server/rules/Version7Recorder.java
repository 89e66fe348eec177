package org.bellwether.server.rules;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Expiry;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Step;
import org.bellwether.redis.RedisCommands;
import org.bellwether.request.RulesVersion;

/// Records the log of version 7: transactions whose commands share a revision.
final class Version7Recorder {
    /// `%` stands for a key with a history.
    private static final List<String> CALLS = List.of("RPUSH % a b", "LPOP % 2", "HSET % f v",
            "SETBIT % 3 1", "MOVE % 1");

    private final CoordinationRecorder recorder = new CoordinationRecorder();
    /// Java specifies the algorithm of this class, so every JDK gives the same requests.
    private final Random random = new Random(7);

    private Version7Recorder() {}

    /// @param args the name of the commit, and the directory of the recordings
    static void main(String[] args) throws IOException {
        Version6Recorder.write(args, "version-7", new Version7Recorder().record());
    }

    private List<Recording.Entry> record() {
        recorder.begin("shared revisions");
        recorder.upgrade(RulesVersion.V7);
        recorder.write(new KeepHistory(KeyRange.withPrefix(Bytes.utf8("a/"))));
        for (int i = 0; i < 200; i++) {
            recorder.write(new Command.Transaction(List.of(),
                    Stream.generate(this::step).limit(1 + random.nextInt(6)).toList()));
        }
        return recorder.log();
    }

    private Step step() {
        var key = Bytes.utf8("a/" + random.nextInt(4));
        return switch (random.nextInt(24)) {
            case 0 -> call(random.nextBoolean() ? "FLUSHDB" : "SWAPDB 0 1");
            case 1, 2 -> new Command.Rename(key, Bytes.utf8("a/0"), true);
            case 3, 4, 5 -> new Command.Put(key, key, new Expiry.In(1 + random.nextInt(5)));
            case 6, 7, 8, 9 -> new Command.Delete(key);
            default -> call(CALLS.get(random.nextInt(CALLS.size())).replace("%", key.toUtf8()));
        };
    }

    private static Step call(String line) {
        return new Command.DefinedCall(RedisCommands.call(line.split(" ", -1)));
    }
}
