package org.bellwether.server.resp.scripts;

import java.util.List;
import java.util.Set;
import org.bellwether.api.Command;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormat;
import org.bellwether.server.resp.connection.Action;
import org.bellwether.server.resp.connection.RespRequest;
import org.bellwether.server.resp.connection.Session;
import org.jspecify.annotations.Nullable;

/// One of the six commands that run a script.
///
/// @param isReadOnly whether its name ends with `_RO`
record EvalCommand(NodeScripts scripts, Source source,
        boolean isReadOnly) implements Action.ScriptStarter {
    static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";
    static final int FIRST_KEY = 3;

    /// The meaning of the first argument.
    enum Source {
        TEXT, SHA, FUNCTION
    }

    @Override
    public boolean onlyReads(Session session, Arguments arguments) {
        if (isReadOnly) return true;
        var flags = flags(session.server().store(), arguments);
        return flags != null && flags.contains(ScriptFlag.NO_WRITES);
    }

    @Override
    public boolean isReplaceable() {
        return source == Source.FUNCTION && !isReadOnly;
    }

    private @Nullable Set<ScriptFlag> flags(KeyValueStore store, Arguments arguments) {
        return switch (source) {
            case TEXT -> {
                try {
                    yield Script.flagsOf(arguments.raw(1));
                } catch (CommandError repeatedWhenItRuns) {
                    yield null;
                }
            }
            case SHA -> {
                var script = scripts.find(store, Script.normalize(arguments.raw(1)));
                yield script == null ? null : script.flags();
            }
            case FUNCTION -> {
                var callable = scripts.loaded(store).function(arguments.text(1));
                yield callable == null ? null : callable.function().flags();
            }
        };
    }

    @Override
    public void start(RespRequest request) {
        // An unknown function is reported first, and only the runner knows all functions.
        if (source != Source.FUNCTION) keyCount(request.arguments());
        var program = new ClientProgram(request.session(), scripts);
        program.add(request);
        var code = program.encode(List.of());
        ReplyFormat format = (result, out) -> {
            if (program.accept(result, out)) program.writeNextReply(out);
        };
        if (!request.onlyReads()) {
            request.write(new Command.Program(code), format);
        } else if (isReplaceable()) {
            request.setFormat(format);
            request.read(new Read.Program(code), (Outcome read) -> {
                if (read instanceof Outcome.Applied && mustRepeatAsWrite(request))
                    request.repeatAsWrite(new Command.Program(code), format);
                else
                    request.accept(read);
            });
        } else {
            request.read(new Read.Program(code), format);
        }
    }

    /// Called when a read has run. It has waited until this node was up to date, so the function may be newer than the one whose
    /// flags made it a read. Later calls of the connection follow it, because they must see its writes.
    private boolean mustRepeatAsWrite(RespRequest request) {
        return request.followsRepeatedRead() || !onlyReads(request.session(), request.arguments());
    }

    /// @throws CommandError if the arguments are invalid
    int keyCount(Arguments arguments) {
        if (source == Source.SHA && arguments.raw(1).length != Script.SHA_DIGITS)
            throw new CommandError(NO_SCRIPT);
        long count;
        try {
            count = arguments.integer(2);
        } catch (CommandError none) {
            throw source == Source.FUNCTION
                    ? new CommandError("ERR Bad number of keys provided")
                    : none;
        }
        if (count > arguments.count() - FIRST_KEY)
            throw new CommandError("ERR Number of keys can't be greater than number of args");
        if (count < 0) throw new CommandError("ERR Number of keys can't be negative");
        return (int) count;
    }
}
