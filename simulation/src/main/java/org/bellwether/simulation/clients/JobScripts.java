package org.bellwether.simulation.clients;

import java.util.HexFormat;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Draft;
import org.bellwether.api.ProgramRunner;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.fields.PopId;
import org.bellwether.redis.RedisCommands;

/// Scripts that take jobs as schedulers do: they run some Redis commands, and reply as the first
/// does.
public final class JobScripts {
    private static final Bytes MARK = Bytes.utf8("take jobs;");

    private JobScripts() {}

    /// @param lines the commands, separated by semicolons
    static Command.Program of(PopId id, String lines) {
        return new Command.Program(
                Bytes.utf8(MARK.toUtf8() + HexFormat.of().formatHex(id.encode()) + ";" + lines));
    }

    /// Returns a runner that passes all other scripts on.
    public static ProgramRunner before(ProgramRunner other) {
        return (code, draft) -> code.startsWith(MARK) ? run(code, draft) : other.run(code, draft);
    }

    private static Bytes run(Bytes code, Draft draft) {
        var parts = code.toUtf8().split(";", -1);
        var replies = Stream.of(parts).skip(2).map(line -> perform(line, draft)).toList();
        draft.keepRemoved(Bytes.wrap(HexFormat.of().parseHex(parts[1])), replies.subList(0, 1));
        return replies.getFirst();
    }

    private static Bytes perform(String line, Draft draft) {
        var words = line.split(" ", -1);
        if (words[0].equals("DEL")) {
            draft.perform(new Command.Delete(Bytes.utf8(words[1]))).orThrow();
            return Bytes.EMPTY;
        }
        var call = RedisCommands.call(words);
        var outcome = draft.perform(call.signature().writes()
                ? new Command.DefinedCall(call)
                : new Read.DefinedQuery(call, 0, 0));
        return ((Result.Output) outcome.orThrow().result()).bytes();
    }
}
