package org.bellwether.server.resp.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Refusal;
import org.bellwether.api.ScriptRecord;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The scripts and libraries that all nodes have: the content of a [ScriptRecord]. A change is made on a [copy][#copy], and a
/// change that is refused leaves the copy as it was.
final class LoadedScripts {
    private static final int FORMAT = 1;
    private static final int HEAD_BYTES = 17;
    private static final int SCRIPT_BYTES = Script.SHA_DIGITS + 4;

    private final Map<Bytes, Script> scripts = new LinkedHashMap<>();
    private Map<String, Library> libraries = Map.of();
    /// By their names in lower case.
    private Map<String, Callable> functions = Map.of();
    /// The number of `SCRIPT FLUSH` commands so far. When it changes, each node drops its own scripts.
    private long flushes;
    /// The encoded size of the scripts, and that of the libraries.
    private long scriptBytes;
    private long libraryBytes;

    /// A function with its library.
    record Callable(Library library, Library.Export function) {}

    LoadedScripts copy() {
        var copy = new LoadedScripts();
        copy.scripts.putAll(scripts);
        copy.libraries = libraries;
        copy.functions = functions;
        copy.flushes = flushes;
        copy.scriptBytes = scriptBytes;
        copy.libraryBytes = libraryBytes;
        return copy;
    }

    long flushes() {
        return flushes;
    }

    long bytes() {
        return HEAD_BYTES + scriptBytes + libraryBytes;
    }

    int scriptCount() {
        return scripts.size();
    }

    int functionCount() {
        return functions.size();
    }

    @Nullable
    Script script(Bytes sha) {
        return scripts.get(sha);
    }

    @Nullable
    Callable function(String name) {
        return functions.get(name.toLowerCase(Locale.ROOT));
    }

    /// Returns the libraries by their names. The map never changes.
    Map<String, Library> libraries() {
        return libraries;
    }

    /// @return false if the script does not fit
    boolean add(Script script) {
        if (scripts.containsKey(script.sha())) return true;
        long more = SCRIPT_BYTES + (long) script.text().length();
        if (bytes() + more > Limits.SCRIPTS_BYTES_MAX) return false;
        scripts.put(script.sha(), script);
        scriptBytes += more;
        return true;
    }

    void flushScripts() {
        scripts.clear();
        scriptBytes = 0;
        flushes++;
    }

    /// Adds libraries, each in place of one with the same name.
    ///
    /// @param kept the libraries to add them to
    /// @throws CommandError if two functions would have one name, or the libraries do not fit
    void setLibraries(Collection<Library> kept, List<Library> added) {
        var byName = new LinkedHashMap<String, Library>();
        kept.forEach(library -> byName.put(library.name(), library));
        added.forEach(library -> byName.remove(library.name()));
        added.forEach(library -> byName.put(library.name(), library));
        var byFunction = new HashMap<String, Callable>();
        long size = 0;
        for (var library : byName.values()) {
            size += encodedBytes(library);
            for (var function : library.functions()) {
                if (byFunction.put(function.name().toLowerCase(Locale.ROOT),
                        new Callable(library, function)) != null)
                    throw new CommandError("ERR Function " + function.name() + " already exists");
            }
        }
        long total = HEAD_BYTES + scriptBytes + size;
        if (total > Limits.SCRIPTS_BYTES_MAX) {
            throw new CommandError("ERR " + new Refusal.OverLimit("scripts and functions", total,
                    Limits.SCRIPTS_BYTES_MAX, "bytes"));
        }
        libraries = byName;
        functions = byFunction;
        libraryBytes = size;
    }

    // The encoding; see `docs/formats.md`.

    Bytes encode() {
        var out = new FieldWriter((int) bytes()).u8(FORMAT).i64(flushes).i32(scripts.size());
        for (var script : scripts.values())
            out.raw(script.sha().array()).bytes(script.text());
        out.i32(libraries.size());
        for (var library : libraries.values()) {
            out.bytes(library.name().getBytes(ISO_8859_1)).raw(library.sha().array())
                    .bytes(library.code()).i32(library.functions().size());
            library.functions().forEach(function -> write(function, out));
        }
        return Bytes.wrap(out.toBytes());
    }

    private static void write(Library.Export function, FieldWriter out) {
        var description = function.description();
        out.bytes(function.name().getBytes(ISO_8859_1)).bool(description != null);
        if (description != null) out.bytes(description.getBytes(ISO_8859_1));
        out.u8(function.flags().stream().mapToInt(LoadedScripts::bit).sum());
    }

    private static long encodedBytes(Library library) {
        long bytes = 12L + library.name().length() + Script.SHA_DIGITS + library.code().length();
        for (var function : library.functions()) {
            var description = function.description();
            bytes += 6L + function.name().length()
                    + (description == null ? 0 : 4 + description.length());
        }
        return bytes;
    }

    private static int bit(ScriptFlag flag) {
        return switch (flag) {
            case NO_WRITES -> 1;
            case ALLOW_OOM -> 2;
            case ALLOW_STALE -> 4;
            case NO_CLUSTER -> 8;
            case ALLOW_CROSS_SLOT_KEYS -> 16;
        };
    }

    /// @throws IllegalArgumentException if the content is not valid
    static LoadedScripts decode(Bytes content) {
        var loaded = new LoadedScripts();
        if (content.isEmpty()) return loaded;
        var in = new FieldReader(content.array());
        int format = in.u8();
        if (format != FORMAT) {
            throw new IllegalArgumentException(
                    "scripts of version " + format + "; this program reads version " + FORMAT);
        }
        loaded.flushes = in.natural();
        try {
            for (var script : in.list(SCRIPT_BYTES, "scripts", () -> readScript(in)))
                loaded.add(script);
            loaded.setLibraries(List.of(), in.list(52, "libraries", () -> readLibrary(in)));
        } catch (CommandError invalid) {
            throw new IllegalArgumentException(invalid.reply(), invalid);
        }
        in.end("the scripts");
        return loaded;
    }

    private static Script readScript(FieldReader in) {
        var sha = Bytes.wrap(in.raw(Script.SHA_DIGITS));
        var text = in.bytes();
        return new Script(sha, text, Script.flagsOf(text.array()));
    }

    private static Library readLibrary(FieldReader in) {
        return new Library(Arguments.text(in.bytes()), Bytes.wrap(in.raw(Script.SHA_DIGITS)),
                in.bytes(), in.list(6, "functions", () -> readFunction(in)));
    }

    private static Library.Export readFunction(FieldReader in) {
        var name = Arguments.text(in.bytes());
        var description = in.bool() ? Arguments.text(in.bytes()) : null;
        int bits = in.u8();
        var flags = EnumSet.allOf(ScriptFlag.class);
        flags.removeIf(flag -> (bits & bit(flag)) == 0);
        return new Library.Export(name, description, flags);
    }
}
