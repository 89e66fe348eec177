package org.bellwether.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts between text and bytes without loss. The JDK replaces malformed parts, so two keys
/// could become one.
final class StrictUtf8 {
    private StrictUtf8() {}

    /// @throws IllegalArgumentException if the text has an unpaired surrogate
    static Bytes encode(String text) {
        Objects.requireNonNull(text, "a key or a value is null");
        for (int at = 0; at < text.length();) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException(
                        "the text has an unpaired surrogate at index " + at);
            }
            at += Character.charCount(point);
        }
        return Bytes.utf8(text);
    }

    /// Returns null if the bytes are not UTF-8.
    static @Nullable String decodeOrNull(Bytes bytes) {
        var text = bytes.toUtf8();
        return text.indexOf('\uFFFD') < 0 || Bytes.utf8(text).equals(bytes) ? text : null;
    }

    /// @throws IllegalStateException if the key is not UTF-8
    static String decodeKey(Bytes key) {
        var text = decodeOrNull(key);
        if (text == null) throw new IllegalStateException("the key '" + key + "' is not UTF-8");
        return text;
    }

    /// @throws IllegalStateException if the value is not UTF-8
    static String decodeValue(Bytes key, Bytes value) {
        var text = decodeOrNull(value);
        if (text == null)
            throw new IllegalStateException("the value of '" + key + "' is not UTF-8");
        return text;
    }
}
