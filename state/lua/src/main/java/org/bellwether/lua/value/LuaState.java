package org.bellwether.lua.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The state of an engine's current run: its budget, its call stack and its globals. A host and
/// its Java functions use it to make values, call functions, raise errors and charge their work.
///
/// Every method that charges throws a [LuaLimitException] when the budget is used up.
public final class LuaState {
    /// The stack that a run may use. Of 1 MB, the host has used 200 KB, the JVM guards 100 KB,
    /// and the innermost Java function needs some more.
    private static final int STACK_BYTES_MAX = 660 * 1024;
    private static final int JAVA_CALL_STACK_BYTES = 1800;
    /// Includes the Java objects that only the function refers to.
    private static final int JAVA_FUNCTION_BYTES = 256;
    /// Shorter copies of a text are not charged.
    private static final int LONG_TEXT_BYTES = 1024;
    /// Allocating and filling this many bytes takes one step.
    private static final int BYTES_PER_STEP = 64;
    private static final int ERROR_STEPS = 120;
    private static final int REPORT_STEPS = 4_096;
    /// The JVM unwinds compiled frames slowly.
    private static final int UNWOUND_BYTES_PER_STEP = 8;
    /// The values that a host makes outside of runs have lower numbers.
    private static final int FIRST_SERIAL_NUMBER_OF_RUN = 1 << 16;

    private LuaLimits limits = LuaLimits.NONE;
    /// The steps until the next report, and the number of used steps at which that is due.
    private long stepsLeft = limits.stepsMax();
    private long reportAtSteps = stepsLeft;
    private Runnable progressListener = () -> {
    };
    private final RunMemory memory = new RunMemory(this::reachableBytes,
            limits.memoryBytesMax());
    private int stackBytes;
    private @Nullable Deviation deviation;
    private int serialNumber;
    /// The outermost frame is that of the host.
    private CallFrame frame = new CallFrame(null, null);
    private final LuaTable stringMetatable = newTable();
    private LuaTable globals = newTable();

    public LuaTable newTable() {
        return new LuaTable(this, 0, 0);
    }

    /// Makes a table with room for the indexes from 1 to `arraySize` and for `hashSize` other keys.
    public LuaTable newTable(int arraySize, int hashSize) {
        return new LuaTable(this, arraySize, hashSize);
    }

    /// @param captured the values of the script that `body` refers to
    public LuaFunction newFunction(JavaFunction body, Object... captured) {
        chargeMemory(JAVA_FUNCTION_BYTES);
        return new LuaFunction(this) {
            @Override
            public @Nullable Object invoke(LuaState state, @Nullable Object[] arguments) {
                state.chargeSteps(2);
                state.holdAllocations();
                Object results = body.apply(new LuaArguments(state, arguments));
                state.frame.isInJavaFunction = false;
                return results;
            }

            @Override
            protected void addTo(MemoryCount count) {
                count.addBytes(JAVA_FUNCTION_BYTES);
                count.add(captured);
            }
        };
    }

    /// Adds a Java function to a table.
    public void define(LuaTable table, String name, JavaFunction body) {
        table.setField(name, newFunction(body));
    }

    /// Charges for a string, then allocates its bytes. [LuaString#wrap] makes the string.
    public byte[] newBytes(long length) {
        chargeMemory(MemoryCount.bytesOfString(length));
        return new byte[(int) length];
    }

    /// Copies the bytes from `start` to before `end` into a string.
    public LuaString newString(byte[] bytes, int start, int end) {
        chargeMemory(MemoryCount.bytesOfString(end - start));
        return LuaString.wrap(Arrays.copyOfRange(bytes, start, end));
    }

    /// Makes a string without a copy, so the caller must not change the bytes.
    public LuaString adoptString(byte[] bytes) {
        chargeMemory(MemoryCount.bytesOfString(bytes.length));
        return LuaString.wrap(bytes);
    }

    public LuaString newString(String text) {
        chargeMemory(MemoryCount.bytesOfString(text.length()));
        return LuaString.of(text);
    }

    /// Calls a function, or a value with `__call`. After a [LuaError] the run can go on.
    ///
    /// @return results in the form that [LuaValues] describes
    public @Nullable Object call(@Nullable Object function, @Nullable Object... arguments) {
        CallFrame caller = frame;
        int callerStackBytes = stackBytes;
        chargeSteps(2);
        try {
            useStack(JAVA_CALL_STACK_BYTES);
            frame = new CallFrame(caller, null);
            frame.hold(function);
            frame.hold(arguments);
            if (function instanceof LuaFunction direct) {
                return direct.invoke(this, arguments);
            }
            if (metamethod(function, Metamethod.CALL) instanceof LuaFunction handler) {
                return handler.invoke(this, prepend(function, arguments));
            }
            throw errorWithoutPosition(
                    "attempt to call a " + LuaValues.typeName(function) + " value");
        } catch (LuaError error) {
            stepsLeft -= ERROR_STEPS + (stackBytes - callerStackBytes) / UNWOUND_BYTES_PER_STEP;
            throw error;
        } finally {
            frame = caller;
            stackBytes = callerStackBytes;
        }
    }

    public @Nullable Object[] prepend(@Nullable Object first, @Nullable Object[] rest) {
        chargeValues(rest.length, rest);
        var all = new @Nullable Object[rest.length + 1];
        all[0] = first;
        System.arraycopy(rest, 0, all, 1, rest.length);
        return all;
    }

    public void chargeSteps(long steps) {
        stepsLeft -= steps;
        if (stepsLeft < 0) {
            reportProgress();
        }
    }

    private void reportProgress() {
        long used = stepsUsed();
        if (used > limits.stepsMax()) {
            throw new LuaLimitException(LuaLimitException.Resource.STEPS);
        }
        scheduleReport(used);
        progressListener.run();
    }

    private void scheduleReport(long stepsUsed) {
        stepsLeft = Math.min(REPORT_STEPS, limits.stepsMax() - stepsUsed);
        reportAtSteps = stepsUsed + stepsLeft;
    }

    /// Sets a task that runs every few thousand steps, also inside library functions. It can end
    /// the run with any exception but a [LuaError]; `pcall` lets that pass.
    public void setProgressListener(Runnable listener) {
        progressListener = listener;
    }

    /// Charges memory that is about to be allocated, and the steps to fill it.
    public void chargeMemory(long bytes) {
        memory.charge(bytes);
        frame.javaFunctionBytes += bytes;
        chargeSteps(1 + bytes / BYTES_PER_STEP);
    }

    /// Takes back what the running Java function has charged for memory that it has dropped.
    void releaseMemory(long bytes) {
        memory.release(bytes);
        frame.javaFunctionBytes -= bytes;
    }

    /// Charges the copies that Java makes of a text on its way into a message or a name.
    public void chargeCopies(int textBytes) {
        if (textBytes >= LONG_TEXT_BYTES) {
            chargeMemory(2L * textBytes);
        }
    }

    /// Counts all memory that is charged from here on as held, until the Java function returns.
    public void holdAllocations() {
        frame.isInJavaFunction = true;
        frame.javaFunctionBytes = 0;
    }

    /// Counts what the running Java function has charged as held until the run ends. For compiled
    /// code, whose size no value tells.
    public void keepAllocations() {
        memory.keep(frame.javaFunctionBytes);
        frame.javaFunctionBytes = 0;
    }

    /// Makes [#memoryBytesUsed] what the run holds at this moment.
    public void countMemory() {
        memory.count();
    }

    private long reachableBytes() {
        var count = new MemoryCount(this);
        count.add(globals);
        for (CallFrame at = frame; at != null; at = at.caller) {
            chargeSteps(2);
            at.addTo(count);
        }
        return count.total();
    }

    /// Like [#chargeValues(int)], for a copy of values that no variable refers to.
    public void chargeValues(int count, @Nullable Object[] copied) {
        CallFrame.Held before = frame.hold(copied);
        chargeValues(count);
        frame.held = before;
    }

    /// Charges for a list of arguments or results. A long list counts as memory, because every
    /// level of a recursion can hold one.
    public void chargeValues(int count) {
        if (count > 32) {
            chargeMemory(4L * count);
        }
        chargeSteps(count / 8);
    }

    public long stepsUsed() {
        return reportAtSteps - stepsLeft;
    }

    /// Returns what the run held at the last count, and all that it has allocated since.
    public long memoryBytesUsed() {
        return memory.estimate();
    }

    /// Counts stack that a recursion is about to use, and raises `stack overflow` at the limit.
    /// After an error [#call] restores the count.
    public void useStack(int bytes) {
        stackBytes += bytes;
        if (stackBytes > STACK_BYTES_MAX) {
            throw deviationError(Deviation.Kind.STACK_OVERFLOW, "stack overflow");
        }
    }

    public void releaseStack(int bytes) {
        stackBytes -= bytes;
    }

    /// Makes an error with any value. The caller throws it.
    public LuaError raise(@Nullable Object value) {
        return new LuaError(value, currentChunkName(), currentLine());
    }

    /// Makes an error whose message starts with the position of the call: `user_script:1: message`.
    public LuaError error(String message) {
        // At this size the JVM's first compiler does not inline the method. Inlined, it would
        // triple the stack frames of its callers.
        String text = position(1) + message;
        chargeMemory(MemoryCount.bytesOfString(text.length()));
        return new LuaError(LuaString.of(text), currentChunkName(), currentLine());
    }

    /// Like [#error], for an error that the original Lua does not have.
    public LuaError deviationError(Deviation.Kind kind, String message) {
        var error = error(message);
        deviation = new Deviation(kind, error.getMessage());
        return error;
    }

    /// Notes an error of the host.
    public void setDeviation(Deviation latest) {
        deviation = latest;
    }

    /// Returns the latest one of this run, or null.
    public @Nullable Deviation deviation() {
        return deviation;
    }

    public LuaError errorWithoutPosition(String message) {
        return raise(newString(message));
    }

    /// Returns the line that the innermost Lua function has reached, or 0.
    public int currentLine() {
        CallFrame lua = innermostLuaFrame();
        return lua == null ? 0 : lua.line();
    }

    /// Returns the chunk of the innermost Lua function as it was named (`@user_script`), or "".
    public String currentChunkName() {
        CallFrame lua = innermostLuaFrame();
        return lua == null || lua.chunk == null ? "" : lua.chunk.source();
    }

    private @Nullable CallFrame innermostLuaFrame() {
        CallFrame at = frame;
        while (at != null && at.chunk == null) {
            at = at.caller;
        }
        return at;
    }

    /// Returns `chunk:line: ` for a level of the call stack, or "" if no Lua function is there.
    /// Level 1 has called the running Java function.
    public String position(int level) {
        CallFrame at = frame;
        long remaining = level - 1L;
        while (at != null && remaining > 0) {
            chargeSteps(1);
            remaining -= 1L + at.tailCalls;
            at = at.caller;
        }
        return at == null || at.chunk == null || remaining < 0
                ? ""
                : at.chunk.display() + ":" + at.line() + ": ";
    }

    /// Returns a number, or the number that a string stands for, or null.
    public @Nullable Double toNumber(@Nullable Object value) {
        if (value instanceof Double number) {
            return number;
        }
        return value instanceof LuaString text ? LuaNumbers.parse(text.bytes(), this) : null;
    }

    /// Returns a string, or a number as a string, or null.
    public @Nullable LuaString toText(@Nullable Object value) {
        if (value instanceof LuaString text) {
            return text;
        }
        return value instanceof Double number ? formatNumber(number, LuaNumbers.PRECISION) : null;
    }

    /// Formats as `%.<precision>g`.
    public LuaString formatNumber(double number, int precision) {
        chargeSteps(LuaNumbers.isShortInteger(number, precision)
                ? 2
                : LuaNumbers.formatSteps(number));
        return newString(LuaNumbers.format(number, precision));
    }

    @SuppressWarnings("ReferenceEquality") // Tables and functions are equal only to themselves.
    public boolean rawEquals(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Double a) {
            return right instanceof Double b && a.doubleValue() == b.doubleValue();
        }
        if (left instanceof LuaString a) {
            if (!(right instanceof LuaString b) || a.length() != b.length()) {
                return false;
            }
            chargeSteps(a.length() / BYTES_PER_STEP);
            return a.equals(b);
        }
        return left instanceof Boolean flag ? flag.equals(right) : left == right;
    }

    public @Nullable LuaTable metatableOf(@Nullable Object value) {
        if (value instanceof LuaTable table) {
            return table.metatable();
        }
        return value instanceof LuaString ? stringMetatable : null;
    }

    public @Nullable Object metamethod(@Nullable Object value, Metamethod event) {
        LuaTable metatable = metatableOf(value);
        return metatable == null ? null : metatable.get(event.key);
    }

    // The methods below are for the engine and the interpreter.

    public void reset(LuaLimits newLimits) {
        deviation = null;
        limits = newLimits;
        scheduleReport(0);
        memory.reset(newLimits.memoryBytesMax());
        stackBytes = 0;
        serialNumber = FIRST_SERIAL_NUMBER_OF_RUN;
        frame = new CallFrame(null, null);
    }

    public LuaTable globals() {
        return globals;
    }

    public void setGlobals(LuaTable globals) {
        this.globals = globals;
    }

    public CallFrame frame() {
        return frame;
    }

    public void setFrame(CallFrame frame) {
        this.frame = frame;
    }

    int nextSerialNumber() {
        return ++serialNumber;
    }
}
