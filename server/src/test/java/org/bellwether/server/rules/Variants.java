package org.bellwether.server.rules;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/// Makes wrong and odd calls from the right ones of a script. They reach the error replies, and pin
/// which of two errors a call reports.
final class Variants {
    /// `src/test/rules/scripts` gives the keys `a-…` a value of that type.
    private static final List<String> OTHER_KEYS = List.of("a-string", "a-list", "a-hash", "a-set",
            "a-zset", "a-stream", "absent");
    private static final List<String> ODD_WORDS = List.of("\"\"", "-1", "0", "1", "2", "1.5", "+1",
            "01", "-0", "inf", "-inf", "nan", "1e400", "(1", "*", "4294967296",
            "9223372036854775807", "-9223372036854775808", "9223372036854775808");
    private static final int WORDS_MAX = 16;

    private final Random random = new Random(0);
    private final Set<List<String>> seenShapes = new HashSet<>();

    /// Only a single call has variants, and only the first one with these options.
    List<List<String>> of(List<String> call) {
        var variants = new ArrayList<List<String>>();
        if (!isKeyword(call.getFirst()) || call.size() > WORDS_MAX || call.contains("&&")
                || !seenShapes.add(call.stream().map(it -> isKeyword(it) ? it : "").toList()))
            return variants;
        variants.add(call.stream().map(it -> it.equals(call.getFirst()) || !isKeyword(it)
                ? it
                : it.toLowerCase(Locale.ROOT)).toList());
        variants.add(with(call, call.size(), "junk"));
        for (int at = 1; at < call.size(); at++) {
            variants.add(call.subList(0, at));
            if (isKeyword(call.get(at))) continue;
            variants.add(with(call, at, at == 1 ? "absent" : "junk"));
            variants.add(with(call, at, pick(isNumber(call.get(at)) ? ODD_WORDS : OTHER_KEYS)));
            int other = 1 + random.nextInt(call.size() - 1);
            variants.add(with(with(call, other, pick(OTHER_KEYS)), at, pick(ODD_WORDS)));
        }
        return variants;
    }

    /// Returns payloads of `RESTORE` that end early or have one wrong byte, with a right checksum.
    List<String> ofPayload(byte[] payload) {
        var body = Arrays.copyOf(payload, payload.length - Long.BYTES);
        int versionAt = body.length - Short.BYTES;
        var variants = new ArrayList<byte[]>();
        for (int at = 0; at < versionAt; at++) {
            var changed = body.clone();
            changed[at] = (byte) (random.nextBoolean() ? random.nextInt() : body[at] + 1);
            variants.add(changed);
            if (at % 8 != 1) continue;
            var cut = Arrays.copyOf(body, at + Short.BYTES);
            System.arraycopy(body, versionAt, cut, at, Short.BYTES);
            variants.add(cut);
        }
        return variants.stream()
                .map(it -> ScriptWords.escape(ScriptWords.withChecksum(it).array())).toList();
    }

    private static boolean isKeyword(String word) {
        return word.matches("[A-Z][A-Z_]+");
    }

    private static boolean isNumber(String word) {
        return word.matches("[-+(\\[]*(\\d.*|inf)?");
    }

    private String pick(List<String> words) {
        return words.get(random.nextInt(words.size()));
    }

    private static List<String> with(List<String> call, int at, String word) {
        var changed = new ArrayList<>(call);
        if (at == call.size())
            changed.add(word);
        else
            changed.set(at, word);
        return changed;
    }
}
