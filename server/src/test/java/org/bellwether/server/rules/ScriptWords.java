package org.bellwether.server.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;

/// Expands the abbreviations in a line of a script; see `src/test/rules/README.md`. A character of
/// a word stands for one byte.
final class ScriptWords {
    private static final Pattern SERIES = Pattern.compile("\\{(\\d+)\\.\\.(\\d+) ([^}]*)}");
    private static final Pattern REPEATED = Pattern.compile("<(\\d+)\\*([^>]*)>");
    private static final Pattern ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");
    private static final Pattern PAYLOAD = Pattern.compile("<payload:([^>]*)>");
    /// That of Redis's CRC-64, with its bits reversed.
    private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;

    private ScriptWords() {}

    static List<String> split(String line) {
        return List.of(replace(SERIES, line, ScriptWords::series).trim().split(" +", -1));
    }

    private static String series(MatchResult found) {
        var parts = new ArrayList<String>();
        for (int i = Integer.parseInt(found.group(1)); i <= Integer.parseInt(found.group(2)); i++)
            parts.add(found.group(3).replace("#", Integer.toString(i)));
        return String.join(" ", parts);
    }

    static Bytes bytes(String word) {
        if (word.equals("\"\"")) return Bytes.EMPTY;
        var text = replace(REPEATED, word, it -> it.group(2).repeat(Integer.parseInt(it.group(1))));
        var payload = PAYLOAD.matcher(text);
        if (payload.matches()) return withChecksum(unescape(payload.group(1)));
        return Bytes.wrap(unescape(text));
    }

    private static byte[] unescape(String text) {
        return replace(ESCAPE, text, it -> Character.toString(HexFormat.fromHexDigits(it.group(1))))
                .getBytes(ISO_8859_1);
    }

    /// Returns a word for exactly these bytes.
    static String escape(byte[] bytes) {
        return bytes.length == 0 ? "\"\"" : HexFormat.of().withPrefix("\\x").formatHex(bytes);
    }

    /// Ends a payload of `RESTORE`.
    static Bytes withChecksum(byte[] body) {
        long checksum = 0;
        for (byte each : body) {
            checksum ^= each & 0xff;
            for (int bit = 0; bit < Byte.SIZE; bit++)
                checksum = (checksum >>> 1) ^ ((checksum & 1) * POLYNOMIAL);
        }
        return Bytes.wrap(ByteBuffer.allocate(body.length + Long.BYTES).put(body)
                .putLong(Long.reverseBytes(checksum)).array());
    }

    static String replace(Pattern pattern, String text, Function<MatchResult, String> by) {
        return pattern.matcher(text).replaceAll(it -> Matcher.quoteReplacement(by.apply(it)));
    }
}
