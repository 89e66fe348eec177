package org.bellwether.resp.scripts;

import static org.bellwether.redis.command.CommandFlag.ALLOW_BUSY;
import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.resp.scripts.ScriptCommands.ALL_SHARDS;
import static org.bellwether.resp.scripts.ScriptCommands.ALL_SUCCEEDED;
import static org.bellwether.resp.scripts.ScriptCommands.PER_BYTE;
import static org.bellwether.resp.scripts.ScriptCommands.SCRIPTING;
import static org.bellwether.resp.scripts.ScriptCommands.whenCaughtUp;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.glob.Glob;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow;

/// `FUNCTION`: loads, lists and removes libraries of functions.
public final class FunctionCommands {
    private static final String SINCE = "7.0.0";
    private static final String PER_FUNCTION = "O(N) where N is the number of functions.";
    private static final int SMALL_REPLY_BYTES = 64 * 1024;

    private final NodeScripts scripts;

    private FunctionCommands(NodeScripts scripts) {
        this.scripts = scripts;
    }

    public static List<ServedCommand> rows(NodeScripts scripts) {
        return List.of(ScriptCommands.CONTAINER.command("function", -2)
                .subcommands(new FunctionCommands(scripts).subcommands())
                .help(SINCE, AclCategory.SCRIPTING).since(SINCE, "Commands about functions."));
    }

    private List<ServedCommand> subcommands() {
        return List.of(
                change("delete", 3, WRITE, NOSCRIPT).exclusive(this::delete)
                        .since(SINCE, "Removes a library."),
                question("dump", 2, NOSCRIPT).exclusive(withMemory(this::dump))
                        .cost(PER_BYTE).since(SINCE, "Returns all libraries for FUNCTION RESTORE."),
                change("flush", -2, WRITE, NOSCRIPT).exclusive(this::flush).cost(PER_FUNCTION)
                        .since(SINCE, "Removes all libraries."),
                ScriptCommands.kill("function|kill", SINCE),
                question("list", -2, NOSCRIPT).exclusive(withMemory(this::list))
                        .tips("nondeterministic_output_order").cost(PER_FUNCTION)
                        .since(SINCE, "Returns the libraries and their functions."),
                change("load", -3, WRITE, DENYOOM, NOSCRIPT).needs(AccessRequirement.ANY_WRITE)
                        .exclusive(this::load).cost(PER_BYTE)
                        .since(SINCE, "Stores a library on all nodes."),
                change("restore", -3, WRITE, DENYOOM, NOSCRIPT).exclusive(this::restore)
                        .cost(PER_BYTE).since(SINCE, "Stores the libraries of FUNCTION DUMP."),
                question("stats", 2, NOSCRIPT, ALLOW_BUSY)
                        .exclusive(whenCaughtUp(this::stats), this::stats)
                        .tips("nondeterministic_output", ALL_SHARDS, "response_policy:special")
                        .since(SINCE, "Returns the number of libraries and functions."));
    }

    private static CommandRow question(String name, int arity, CommandFlag... flags) {
        return SCRIPTING.command("function|" + name, arity, flags).needs(AccessRequirement.LOGIN);
    }

    private static CommandRow change(String name, int arity, CommandFlag... flags) {
        return SCRIPTING.command("function|" + name, arity, flags).tips(ALL_SHARDS, ALL_SUCCEEDED)
                .needs(AccessRequirement.ADMIN);
    }

    private static CommandError wrongArguments(Arguments arguments) {
        return new CommandError("ERR unknown subcommand or wrong number of arguments for '"
                + arguments.text(1) + "'. Try FUNCTION HELP.");
    }

    private Libraries libraries(Session session) {
        return scripts.loaded(session.server().store()).libraries();
    }

    // Changes.

    private void load(RespRequest request) {
        var arguments = request.arguments();
        int last = arguments.count() - 1;
        for (int i = 2; i < last; i++) {
            if (!arguments.is(i, "replace"))
                throw new CommandError("ERR Unknown option given: " + arguments.text(i));
        }
        boolean replaces = last > 2;
        boolean isAdmin = request.session().access().isAdmin();
        var name = Library.nameOf(arguments.bytes(last));
        Consumer<Libraries> checkName = libraries -> {
            var old = libraries.named(name);
            if (old == null) return;
            if (!replaces) throw new CommandError("ERR Library '" + name + "' already exists");
            // Other users run this code with their permissions. Applications often load the same
            // code at each start.
            if (!isAdmin && !old.code().equals(arguments.bytes(last)))
                throw new CommandError("NOPERM only an administrator may replace a library");
        };
        Library added;
        try {
            added = scripts.withEngine(engine -> engine.load(arguments.bytes(last)));
        } catch (CommandError invalid) {
            // Redis reports an existing name first.
            checkName.accept(libraries(request.session()));
            throw invalid;
        }
        scripts.changes().make(request, edited -> {
            checkName.accept(edited.libraries());
            if (!added.equals(edited.libraries().named(name)))
                edited.setLibraries(edited.libraries().all(), List.of(added));
        }, out -> out.bulkString(name));
    }

    private void delete(RespRequest request) {
        var name = request.arguments().text(2);
        scripts.changes().make(request, edited -> {
            var kept = new LinkedHashMap<>(edited.libraries().byName());
            if (kept.remove(name) == null) throw new CommandError("ERR Library not found");
            edited.setLibraries(kept.values(), List.of());
        }, ReplyWriter::ok);
    }

    private void flush(RespRequest request) {
        var arguments = request.arguments();
        if (arguments.count() > 3) throw wrongArguments(arguments);
        if (arguments.count() == 3 && !ScriptCommands.isFlushMode(arguments, 2))
            throw new CommandError("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
        scripts.changes().make(request, edited -> edited.setLibraries(List.of(), List.of()),
                ReplyWriter::ok);
    }

    private void restore(RespRequest request) {
        var arguments = request.arguments();
        if (arguments.count() > 4) throw wrongArguments(arguments);
        boolean appends = arguments.count() == 3 || arguments.is(3, "append");
        boolean flushes = !appends && arguments.is(3, "flush");
        if (!appends && !flushes && !arguments.is(3, "replace")) {
            throw new CommandError("ERR Wrong restore policy given, value should be either FLUSH,"
                    + " APPEND or REPLACE.");
        }
        new RestoredLibraries(request, scripts, added -> scripts.changes().make(request, edited -> {
            for (var library : added) {
                if (appends && edited.libraries().named(library.name()) != null)
                    throw new CommandError("ERR Library " + library.name() + " already exists");
            }
            edited.setLibraries(flushes ? List.of() : edited.libraries().all(), added);
        }, ReplyWriter::ok)).proceed();
    }

    // Questions.

    /// Lets a reply with many libraries wait for memory, as one with a large value does.
    private Action.Task withMemory(Action.Answer answer) {
        var task = whenCaughtUp(answer);
        return request -> {
            long bytes = libraries(request.session()).bytes();
            if (bytes <= SMALL_REPLY_BYTES || request.reserve(bytes, () -> task.start(request)))
                task.start(request);
        };
    }

    private void dump(Session session, Arguments arguments, ReplyWriter out) {
        out.bulkString(FunctionDump.encode(scripts.functionCodes(session.server().store())));
    }

    private void stats(Session session, Arguments arguments, ReplyWriter out) {
        var libraries = libraries(session);
        out.map(2);
        out.bulkString("running_script");
        out.nullBulkString();
        out.bulkString("engines");
        out.map(1);
        out.bulkString("LUA");
        out.map(2);
        out.bulkString("libraries_count");
        out.integer(libraries.all().size());
        out.bulkString("functions_count");
        out.integer(libraries.functionCount());
    }

    private void list(Session session, Arguments arguments, ReplyWriter out) {
        boolean withCode = false;
        Glob pattern = null;
        for (int i = 2; i < arguments.count(); i++) {
            if (!withCode && arguments.is(i, "withcode")) {
                withCode = true;
            } else if (pattern == null && arguments.is(i, "libraryname")) {
                if (++i == arguments.count())
                    throw new CommandError("ERR library name argument was not given");
                pattern = Glob.compileIgnoringCase(arguments.raw(i));
                if (pattern == null) throw new CommandError(Glob.TOO_LONG.error());
            } else {
                throw new CommandError("ERR Unknown argument " + arguments.text(i));
            }
        }
        var listed = new ArrayList<Library>();
        for (var library : libraries(session).all())
            if (pattern == null || pattern.matches(Bytes.utf8(library.name()).array()))
                listed.add(library);
        out.array(listed.size());
        for (var library : listed)
            write(library, withCode, out);
    }

    private static void write(Library library, boolean withCode, ReplyWriter out) {
        out.map(withCode ? 4 : 3);
        out.bulkString("library_name");
        out.bulkString(library.name());
        out.bulkString("engine");
        out.bulkString("LUA");
        out.bulkString("functions");
        out.array(library.functions().size());
        for (var function : library.functions())
            write(function, out);
        if (!withCode) return;
        out.bulkString("library_code");
        out.bulkString(library.code());
    }

    private static void write(Library.Export function, ReplyWriter out) {
        var description = function.description();
        out.map(3);
        out.bulkString("name");
        out.bulkString(function.name());
        out.bulkString("description");
        if (description == null)
            out.nullBulkString();
        else
            out.bulkString(description);
        out.bulkString("flags");
        out.set(function.flags().size());
        for (var flag : function.flags())
            out.simpleString(flag.word);
    }
}
