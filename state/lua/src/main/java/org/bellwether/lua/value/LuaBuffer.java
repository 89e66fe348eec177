package org.bellwether.lua.value;

import java.util.Arrays;

/// Builds a string within one Java function, and charges its memory before it grows. The caller
/// charges for each append.
public final class LuaBuffer {
    private static final int INITIAL_BYTES = 48;

    private final LuaState state;
    private byte[] bytes = new byte[INITIAL_BYTES];
    private int length;
    private long chargedBytes;

    public LuaBuffer(LuaState state) {
        this.state = state;
    }

    public int length() {
        return length;
    }

    public void append(int oneByte) {
        makeRoom(1);
        bytes[length++] = (byte) oneByte;
    }

    public void append(byte[] source, int start, int end) {
        makeRoom(end - start);
        System.arraycopy(source, start, bytes, length, end - start);
        length += end - start;
    }

    public void append(LuaString text) {
        append(text.bytes(), 0, text.length());
    }

    public void append(String text) {
        makeRoom(text.length());
        for (int i = 0; i < text.length(); i++) {
            bytes[length++] = (byte) text.charAt(i);
        }
    }

    /// The buffer must not be used afterwards.
    public LuaString finish() {
        LuaString text = state.newString(bytes, 0, length);
        state.releaseMemory(chargedBytes);
        return text;
    }

    private void makeRoom(int more) {
        if (more > bytes.length - length) {
            long size = Math.max((long) length + more, bytes.length * 3L / 2);
            state.chargeMemory(size);
            bytes = Arrays.copyOf(bytes, (int) size);
            state.releaseMemory(chargedBytes);
            chargedBytes = size;
        }
    }
}
