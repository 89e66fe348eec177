package org.bellwether.resp.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;
import org.bellwether.api.Bytes;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The text of a script for `EVAL`.
///
/// @param sha   the SHA-1 of the text, as 40 digits in lower case
/// @param flags null without a first line that starts with `#!`
record Script(Bytes sha, Bytes text, @Nullable Set<ScriptFlag> flags) {
    static final int SHA_DIGITS = 40;
    private static final String FLAGS_OPTION = "flags=";

    /// @throws CommandError if the first line is invalid
    static Script of(Bytes text) {
        return new Script(sha1(text.array()), text, flagsOf(text.array()));
    }

    static Bytes sha1(byte[] bytes) {
        try {
            var digest = MessageDigest.getInstance("SHA-1").digest(bytes);
            return Bytes.wrap(HexFormat.of().formatHex(digest).getBytes(ISO_8859_1));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("Java has no SHA-1", missing);
        }
    }

    /// Returns an argument that names a script, in lower case.
    static Bytes normalize(byte[] sha) {
        if (sha.length != SHA_DIGITS) return Bytes.EMPTY;
        var lower = new byte[SHA_DIGITS];
        for (int i = 0; i < SHA_DIGITS; i++)
            lower[i] = (byte) Arguments.lower(sha[i]);
        return Bytes.wrap(lower);
    }

    /// @throws CommandError if the first line is invalid
    static @Nullable Set<ScriptFlag> flagsOf(byte[] text) {
        if (!Shebang.isIn(text)) return null;
        if (Shebang.end(text) < 0) throw new CommandError("ERR Invalid script shebang");
        var words = Shebang.words(text);
        if (words == null) throw new CommandError("ERR Invalid engine in script shebang");
        if (!words.getFirst().equals("#!lua"))
            throw new CommandError("ERR Unexpected engine in script shebang: " + words.getFirst());
        var flags = EnumSet.noneOf(ScriptFlag.class);
        for (var option : words.subList(1, words.size())) {
            if (!option.startsWith(FLAGS_OPTION))
                throw new CommandError("ERR Unknown lua shebang option: " + option);
            if (option.equals(FLAGS_OPTION)) continue;
            for (var word : option.substring(FLAGS_OPTION.length()).split(",", -1)) {
                var flag = ScriptFlag.find(word);
                if (flag == null)
                    throw new CommandError("ERR Unexpected flag in script shebang: " + word);
                flags.add(flag);
            }
        }
        return flags;
    }
}
