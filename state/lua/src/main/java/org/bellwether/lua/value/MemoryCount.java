package org.bellwether.lua.value;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// One count of the memory that a run holds: it visits all values that the run can still reach, as
/// the marking of a garbage collector does. The sizes are estimates, and equal on every machine.
public final class MemoryCount {
    private static final int STRING_BYTES = 40;
    /// In a small heap, the JVM gives an array above half of this size whole regions of this size.
    private static final int REGION_BYTES = 1 << 20;
    private static final int NUMBER_BYTES = 24;
    private static final int REFERENCE_BYTES = 4;

    /// Visited values keep this, so that a value with many references counts once.
    private final Object mark = new Object();
    private final Deque<LuaObject> unvisited = new ArrayDeque<>();
    private final LuaState state;
    private long bytes;

    MemoryCount(LuaState state) {
        this.state = state;
    }

    static long bytesOfString(long length) {
        long exact = STRING_BYTES + length;
        return exact <= REGION_BYTES / 2 ? exact : Math.ceilDiv(exact, REGION_BYTES) * REGION_BYTES;
    }

    public void addBytes(long more) {
        bytes += more;
    }

    /// Adds a value, or an array of arguments or results, with all that it refers to.
    @SuppressWarnings("ReferenceEquality") // A mark has no content.
    public void add(@Nullable Object value) {
        if (value instanceof LuaString text && text.mark != mark) {
            text.mark = mark;
            bytes += bytesOfString(text.length());
        } else if (value instanceof LuaObject object && object.mark != mark) {
            object.mark = mark;
            unvisited.push(object);
        } else if (value instanceof Object[] values) {
            for (Object each : values) {
                bytes += each instanceof Double ? REFERENCE_BYTES + NUMBER_BYTES : REFERENCE_BYTES;
            }
            addEach(values);
        }
    }

    /// Adds the values in an array whose own size the caller counts.
    void addEach(@Nullable Object[] values) {
        state.chargeSteps(values.length / 2);
        for (Object each : values) {
            add(each);
        }
    }

    long total() {
        while (!unvisited.isEmpty()) {
            state.chargeSteps(2);
            unvisited.pop().addTo(this);
        }
        return bytes;
    }
}
