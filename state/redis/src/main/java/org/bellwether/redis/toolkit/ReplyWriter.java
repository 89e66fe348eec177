package org.bellwether.redis.toolkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.bellwether.api.Bytes;
import org.bellwether.machine.number.Integers;
import org.jspecify.annotations.Nullable;

/// Writes replies in version 2 or 3 of Redis's protocol. Version 2 has fewer types; as in Redis, a map
/// is then a flat array, for example. A subclass decides where the bytes go.
///
/// Strings are Latin-1: each char is one byte, so an error can quote any argument.
public abstract class ReplyWriter {
    public abstract boolean isResp3();

    /// Returns the number of bytes that are written and not yet taken away.
    public abstract int pendingBytes();

    /// Writes a complete reply that another writer has made for the same protocol.
    public abstract void encoded(byte[] reply);

    /// Writes a type, a text without line ends, and a line end.
    protected abstract void line(char type, String text);

    protected abstract void line(char type, long number);

    /// Writes a line with the type and the length, then the bytes and a line end.
    protected abstract void blob(char type, byte[] bytes);

    public final void ok() {
        line('+', "OK");
    }

    /// @param text line ends are replaced by spaces
    public final void simpleString(String text) {
        line('+', oneLine(text));
    }

    /// @param text begins with an error code, as in `ERR syntax error`; line ends are replaced by
    ///             spaces
    public final void error(String text) {
        line('-', oneLine(text));
    }

    public final void integer(long value) {
        line(':', value);
    }

    /// Writes the integer 1 or 0.
    public final void flag(boolean value) {
        integer(value ? 1 : 0);
    }

    public final void bool(boolean value) {
        if (isResp3()) {
            line('#', value ? "t" : "f");
        } else {
            flag(value);
        }
    }

    /// Writes a string, or the reply for a missing one.
    public final void bulkString(byte @Nullable [] bytes) {
        if (bytes == null) {
            nullBulkString();
        } else {
            blob('$', bytes);
        }
    }

    public final void bulkString(Bytes bytes) {
        blob('$', bytes.array());
    }

    public final void bulkString(String text) {
        blob('$', text.getBytes(ISO_8859_1));
    }

    /// Writes a number where clients expect a string.
    public final void bulkString(long value) {
        blob('$', Integers.format(value));
    }

    /// Writes the reply for a missing value.
    public final void nullBulkString() {
        missing('$');
    }

    /// Writes the reply for a missing array, as of an `EXEC` after a watched key has changed.
    public final void nullArray() {
        missing('*');
    }

    /// Begins an array. The caller then writes `count` elements.
    public final void array(long count) {
        line('*', count);
    }

    /// Begins a map. The caller then writes each key and its value.
    public final void map(long pairs) {
        line(isResp3() ? '%' : '*', isResp3() ? pairs : 2 * pairs);
    }

    public final void set(long count) {
        line(isResp3() ? '~' : '*', count);
    }

    /// Begins a message that replies to no request. The caller then writes `count` elements.
    public final void push(long count) {
        line(isResp3() ? '>' : '*', count);
    }

    /// Writes text for human readers.
    public final void verbatim(String text) {
        verbatim("txt", text.getBytes(ISO_8859_1));
    }

    /// @param format three characters, such as `txt`
    public final void verbatim(String format, byte[] text) {
        if (isResp3()) {
            blob('=', (format + ":" + new String(text, ISO_8859_1)).getBytes(ISO_8859_1));
        } else {
            blob('$', text);
        }
    }

    /// Writes a number with a fraction, which is a string in version 2.
    public final void fraction(String digits) {
        number(',', digits);
    }

    /// Writes an integer of any length.
    public final void bigNumber(String digits) {
        number('(', oneLine(digits));
    }

    private void number(char type, String digits) {
        if (isResp3()) {
            line(type, oneLine(digits));
        } else {
            bulkString(digits);
        }
    }

    private void missing(char type) {
        line(isResp3() ? '_' : type, isResp3() ? "" : "-1");
    }

    /// Otherwise a client could forge replies with line ends in a quoted argument.
    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }
}
