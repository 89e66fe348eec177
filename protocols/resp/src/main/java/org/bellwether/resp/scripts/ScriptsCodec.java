package org.bellwether.resp.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.redis.toolkit.Arguments;

/// Encodes loaded scripts and libraries; see `docs/formats.md`. The tables hold a head and then
/// records, so that a load only appends. The membership holds a head and two lists.
final class ScriptsCodec {
    /// With the lengths of both lists.
    static final int HEAD_BYTES = 17;

    private static final int LISTS = 1;
    private static final int RECORDS = 2;
    private static final int SCRIPT = 1;
    private static final int LIBRARY = 2;
    private static final int SCRIPT_BYTES = Script.SHA_DIGITS + 4;

    /// Scripts and libraries that are encoded together.
    ///
    /// @param flushes see [LoadedScripts#flushes]; 0 in records without a head
    record Content(long flushes, Collection<Script> scripts, List<Library> libraries) {}

    private ScriptsCodec() {}

    /// Returns the size in a list. A record has one more byte.
    static long bytesOf(Script script) {
        return SCRIPT_BYTES + (long) script.text().length();
    }

    /// Like [#bytesOf(Script)].
    static long bytesOf(Library library) {
        long bytes = 12L + library.name().length() + Script.SHA_DIGITS + library.code().length();
        for (var function : library.functions()) {
            var description = function.description();
            bytes += 6L + function.name().length()
                    + (description == null ? 0 : 4 + description.length());
        }
        return bytes;
    }

    /// @param hasHead false if the records follow others
    static Bytes encodeRecords(Content content, boolean hasHead) {
        return encoded(out -> {
            if (hasHead) out.u8(RECORDS).i64(content.flushes);
            content.scripts.forEach(script -> write(script, out.u8(SCRIPT)));
            content.libraries.forEach(library -> write(library, out.u8(LIBRARY)));
        });
    }

    private static Bytes encoded(Consumer<FieldWriter> write) {
        var out = new FieldWriter(Math.toIntExact(FieldWriter.measure(write)));
        write.accept(out);
        return Bytes.wrap(out.toBytes());
    }

    private static void write(Script script, FieldWriter out) {
        out.raw(script.sha().array()).bytes(script.text());
    }

    private static void write(Library library, FieldWriter out) {
        out.bytes(library.name().getBytes(ISO_8859_1)).raw(library.sha().array())
                .bytes(library.code()).i32(library.functions().size());
        for (var function : library.functions()) {
            var description = function.description();
            out.bytes(function.name().getBytes(ISO_8859_1)).bool(description != null);
            if (description != null) out.bytes(description.getBytes(ISO_8859_1));
            out.u8(function.flags().stream().mapToInt(ScriptsCodec::bit).sum());
        }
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

    /// Decodes lists or records.
    ///
    /// @param hasHead false for records that follow others
    /// @throws IllegalArgumentException if the bytes are not valid
    /// @throws CommandError             if a script has invalid flags
    static Content decode(Bytes encoded, boolean hasHead) {
        var in = new FieldReader(encoded.array());
        if (!hasHead || encoded.isEmpty()) return readRecords(0, in);
        int format = in.u8();
        if (format == RECORDS) return readRecords(in.natural(), in);
        if (format != LISTS) {
            throw new IllegalArgumentException("scripts of version " + format
                    + "; this binary reads versions up to " + RECORDS);
        }
        var content = new Content(in.natural(),
                in.list(SCRIPT_BYTES, "scripts", () -> readScript(in)),
                in.list(52, "libraries", () -> readLibrary(in)));
        in.end("the scripts");
        return content;
    }

    private static Content readRecords(long flushes, FieldReader in) {
        var content = new Content(flushes, new ArrayList<>(), new ArrayList<>());
        while (!in.isAtEnd()) {
            int kind = in.u8();
            switch (kind) {
                case SCRIPT -> content.scripts.add(readScript(in));
                case LIBRARY -> content.libraries.add(readLibrary(in));
                default -> throw new IllegalArgumentException("a record of kind " + kind);
            }
        }
        return content;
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
