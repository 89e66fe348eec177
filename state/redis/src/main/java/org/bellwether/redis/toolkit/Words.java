package org.bellwether.redis.toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;

/// Makes the words of a command for a Redis server.
public final class Words {
    private static final int SHOWN_BYTES_MAX = 200;

    private Words() {}

    /// @param parts arrays and [Bytes] stand for themselves, anything else for its text
    public static List<byte[]> of(Object... parts) {
        var words = new ArrayList<byte[]>(parts.length);
        for (var part : parts) {
            words.add(switch (part) {
                case byte[] bytes -> bytes;
                case Bytes bytes -> bytes.array();
                default -> part.toString().getBytes(UTF_8);
            });
        }
        return words;
    }

    /// Returns a key for a message: in quotes, shortened, and with escapes for all but printable ASCII.
    public static String shown(byte[] word) {
        var text = new StringBuilder("\"");
        for (int i = 0; i < Math.min(word.length, SHOWN_BYTES_MAX); i++) {
            boolean isPlain = word[i] >= ' ' && word[i] < 0x7f && word[i] != '"' && word[i] != '\\';
            text.append(isPlain ? Character.toString(word[i]) : "\\x%02x".formatted(word[i]));
        }
        return text.append(word.length > SHOWN_BYTES_MAX ? "\"..." : "\"").toString();
    }

    public static long bytesOf(List<byte[]> words) {
        long bytes = 0;
        for (var word : words)
            bytes += word.length;
        return bytes;
    }
}
