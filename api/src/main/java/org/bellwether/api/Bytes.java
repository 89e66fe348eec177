package org.bellwether.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// An immutable sequence of bytes: a key or a value. The order is by unsigned bytes.
///
/// [#wrap] does not copy the given array, and [#array] returns no copy either. Neither side may write to it. This
/// saves copying each value on its way from the socket to the disk.
public final class Bytes implements Comparable<Bytes> {
    /// No bytes.
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class,
            ByteOrder.BIG_ENDIAN);
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private final byte[] array;
    private int hash;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /// Returns the bytes of this array, without copying it.
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array);
    }

    /// Returns a copy of this array, which may then change.
    public static Bytes copyOf(byte[] array) {
        return wrap(array.clone());
    }

    /// Returns the UTF-8 encoding of a text. An unpaired surrogate becomes `?`.
    public static Bytes utf8(String text) {
        return wrap(text.getBytes(UTF_8));
    }

    /// Returns the array itself, which may be the one that the store holds. Do not write to it; [#toArray] returns a copy.
    public byte[] array() {
        return array;
    }

    /// Returns a copy of the bytes.
    public byte[] toArray() {
        return array.clone();
    }

    /// Decodes the bytes as UTF-8. Malformed parts become `U+FFFD`.
    public String toUtf8() {
        return new String(array, UTF_8);
    }

    /// Returns the number of bytes.
    public int length() {
        return array.length;
    }

    /// Whether there are no bytes.
    public boolean isEmpty() {
        return array.length == 0;
    }

    public boolean startsWith(Bytes prefix) {
        return array.length >= prefix.array.length && Arrays.equals(array, 0, prefix.array.length,
                prefix.array, 0, prefix.array.length);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && Arrays.equals(array, that.array);
    }

    @Override
    public int hashCode() {
        int known = hash;
        if (known == 0) {
            known = computeHash();
            hash = known;
        }
        return known;
    }

    /// `Arrays.hashCode` gives one value to many keys that differ only in their last bytes, such as
    /// binary numbers.
    private int computeHash() {
        long mixed = array.length;
        int at = 0;
        for (; at <= array.length - Long.BYTES; at += Long.BYTES)
            mixed = Long.rotateLeft((mixed ^ (long) LONGS.get(array, at)) * MULTIPLIER, 29);
        for (; at < array.length; at++)
            mixed = Long.rotateLeft(mixed, Byte.SIZE) ^ array[at] & 0xff;
        return (int) (mixed * MULTIPLIER >>> Integer.SIZE);
    }

    /// Returns a printable form for logs and errors. It is truncated after 64 bytes; everything except printable
    /// ASCII is escaped.
    @Override
    public String toString() {
        var text = new StringBuilder();
        int shown = Math.min(array.length, 64);
        for (int i = 0; i < shown; i++) {
            int b = array[i] & 0xff;
            if (b > 0x20 && b < 0x7f && b != '\\') {
                text.append((char) b);
            } else {
                text.append("\\x").append(Character.forDigit(b >> 4, 16))
                        .append(Character.forDigit(b & 15, 16));
            }
        }
        return shown < array.length
                ? text.append("…(").append(array.length).append(" bytes)")
                        .toString()
                : text.toString();
    }
}
