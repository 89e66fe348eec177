package org.bellwether.redis.sort;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.hash.StoredHash;
import org.jspecify.annotations.Nullable;

/// The pattern after `BY` or `GET`. An element takes the place of its first `*`, and the result
/// names a string, or with `->` a field of a hash. `#` stands for the element itself.
final class LookupPattern {
    private static final String ARROW = "->";

    private final Invocation call;
    private final byte[] pattern;
    private final boolean isElement;
    private final int wildcardAt;
    private final int keyEnd;
    private final byte @Nullable [] field;

    LookupPattern(Invocation call, byte[] pattern) {
        this.call = call;
        this.pattern = pattern;
        call.work().add(1 + pattern.length / Long.BYTES);
        // Redis searches the pattern only up to its first zero byte.
        var text = new String(pattern, ISO_8859_1);
        int zeroAt = text.indexOf(0);
        if (zeroAt >= 0) text = text.substring(0, zeroAt);
        isElement = text.equals("#");
        wildcardAt = text.indexOf('*');
        int arrowAt = text.indexOf(ARROW, wildcardAt);
        boolean hasField = arrowAt >= 0 && arrowAt + ARROW.length() < text.length();
        keyEnd = hasField ? arrowAt : pattern.length;
        field = hasField
                ? Arrays.copyOfRange(pattern, arrowAt + ARROW.length(), pattern.length)
                : null;
    }

    boolean hasWildcard() {
        return wildcardAt >= 0;
    }

    /// Returns the value for an element; null if it is absent, or if the key holds another type.
    byte @Nullable [] lookUp(byte[] element) {
        call.work().add(1);
        if (isElement) return element;
        int length = keyEnd - 1 + element.length;
        if (!hasWildcard() || length == 0 || length > call.limits().keyBytesMax()) return null;
        var key = Bytes.wrap(ByteBuffer.allocate(length).put(pattern, 0, wildcardAt).put(element)
                .put(pattern, wildcardAt + 1, keyEnd - wildcardAt - 1).array());
        var type = call.keys().type(key);
        if (field != null)
            return type == ValueType.HASH ? StoredHash.of(call, key).value(field) : null;
        var string = type == ValueType.STRING ? call.keys().string(key) : null;
        return string == null ? null : string.array();
    }
}
