package org.bellwether.lua.value;

import org.jspecify.annotations.Nullable;

/// One entry of the call stack, for the interpreter. A Java function gets an entry only while it
/// calls another function.
public class CallFrame {
    final @Nullable CallFrame caller;
    /// Null for a Java function.
    final @Nullable ChunkName chunk;
    /// Set before each operation that can call other code or fail.
    public @Nullable CodeLocation location;
    /// The number of frames that this one has replaced. Each counts as a level for `error`.
    public int tailCalls;
    /// Values that only the Java stack refers to, such as the left operand while the right one is
    /// evaluated. An operation restores what [#hold] has returned when it is done with them.
    public @Nullable Held held;
    /// Whether a Java function that this frame has called is running. All that it has allocated
    /// counts as held, because only that function knows what it still needs.
    boolean isInJavaFunction;
    long javaFunctionBytes;

    /// A list of values.
    public record Held(Object value, @Nullable Held rest) {}

    public CallFrame(@Nullable CallFrame caller, @Nullable ChunkName chunk) {
        this.caller = caller;
        this.chunk = chunk;
    }

    /// Lets a [MemoryCount] find a value, or an array of values. Returns [#held] as it was.
    public final @Nullable Held hold(@Nullable Object value) {
        // At this size the JVM's first compiler does not inline the method, which would enlarge the
        // stack frames of all callers.
        Held before = held;
        if (value != null && !(value instanceof Double) && !(value instanceof Boolean)) {
            held = new Held(value, before);
        }
        return before;
    }

    /// Adds the values that this frame holds.
    protected void addTo(MemoryCount count) {
        for (Held at = held; at != null; at = at.rest) {
            count.add(at.value);
        }
        count.addBytes(isInJavaFunction ? javaFunctionBytes : 0);
    }

    int line() {
        return location == null ? 0 : location.line();
    }
}
