package org.bellwether.lua.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An immutable string of bytes. As Java text it is ISO 8859-1: one character for each byte.
public final class LuaString implements Comparable<LuaString> {
    public static final LuaString EMPTY = wrap(new byte[0]);

    private final byte[] bytes;
    /// Zero until the first use.
    private int hash;
    /// For [MemoryCount]. Runs on other threads may overwrite it in a constant, which then counts
    /// once more.
    @Nullable
    Object mark;

    private LuaString(byte[] bytes) {
        this.bytes = bytes;
    }

    /// Uses the array without a copy, so the caller must not change it. Charges no budget.
    public static LuaString wrap(byte[] bytes) {
        return new LuaString(bytes);
    }

    /// Makes one byte of each character. Charges no budget.
    public static LuaString of(String text) {
        return new LuaString(text.getBytes(ISO_8859_1));
    }

    /// Returns the array itself, which the caller must not change.
    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return bytes.length;
    }

    /// Returns the number of bytes before the first zero byte, where C ends a string.
    public int lengthBeforeZero() {
        int end = 0;
        while (end < bytes.length && bytes[end] != 0) {
            end++;
        }
        return end;
    }

    /// Returns the text before the first zero byte.
    public String textBeforeZero() {
        return new String(bytes, 0, lengthBeforeZero(), ISO_8859_1);
    }

    /// Turns a position that counts from the end (-1 is the last byte) into one that counts from 1.
    public long absolutePosition(long position) {
        return position < 0 ? Math.max(0, position + bytes.length + 1) : position;
    }

    @Override
    public int compareTo(LuaString other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || other instanceof LuaString that && Arrays.equals(bytes, that.bytes);
    }

    /// Equals the hash in Redis, because the order of `pairs` and of JSON fields follows from it.
    @Override
    public int hashCode() {
        int result = hash;
        if (result == 0) {
            result = bytes.length;
            for (int i = bytes.length - 1; i >= 0; i--) {
                result ^= (result << 5) + (result >>> 2) + (bytes[i] & 0xff);
            }
            hash = result;
        }
        return result;
    }

    @Override
    public String toString() {
        return new String(bytes, ISO_8859_1);
    }
}
