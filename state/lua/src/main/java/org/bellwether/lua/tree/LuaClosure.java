package org.bellwether.lua.tree;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import org.bellwether.lua.value.CallFrame;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.bellwether.lua.value.MemoryCount;
import org.jspecify.annotations.Nullable;

/// A function written in Lua, with the variables that it has captured.
final class LuaClosure extends LuaFunction {
    private static final int CLOSURE_BYTES = 48;
    private static final int UPVALUE_BYTES = 48;

    final FunctionCode code;
    final SharedVariable[] upvalues;

    LuaClosure(LuaState state, FunctionCode code, SharedVariable[] upvalues) {
        super(state);
        this.code = code;
        this.upvalues = upvalues;
    }

    static long bytesWith(int upvalueCount) {
        return CLOSURE_BYTES + (long) UPVALUE_BYTES * upvalueCount;
    }

    @Override
    protected void addTo(MemoryCount count) {
        count.addBytes(bytesWith(upvalues.length));
        for (SharedVariable upvalue : upvalues) {
            count.add(upvalue.value);
        }
    }

    @Override
    public @Nullable Object invoke(LuaState state, @Nullable Object[] arguments) {
        CallFrame caller = state.frame();
        LuaFrame frame = enter(state, caller, arguments);
        Statement.Completion completion = code.body.execute(frame);
        while (completion == Statement.Completion.TAIL_CALL) {
            LuaClosure callee = requireNonNull(frame.tailCallee);
            int tailCalls = frame.tailCalls + 1;
            frame = callee.enter(state, caller, LuaValues.all(frame.results));
            frame.tailCalls = tailCalls;
            completion = callee.code.body.execute(frame);
        }
        state.setFrame(caller);
        return frame.results;
    }

    private LuaFrame enter(LuaState state, CallFrame caller,
            @Nullable Object[] arguments) {
        // Checks that the deepest expression fits. Calls count only the stack above themselves.
        state.useStack(code.stackBytesMax);
        state.releaseStack(code.stackBytesMax);
        state.chargeSteps(1 + code.slotCount / 16);
        var frame = new LuaFrame(state, caller, this);
        int count = Math.min(arguments.length, code.parameterCount);
        for (int i = 0; i < count; i++) {
            frame.slots[i] = arguments[i];
        }
        if (code.extraArguments != FunctionCode.ExtraArguments.DROPPED) {
            keepExtraArguments(frame, arguments, count);
        }
        state.setFrame(frame);
        return frame;
    }

    private void keepExtraArguments(LuaFrame frame, @Nullable Object[] arguments, int start) {
        int count = arguments.length - start;
        if (code.extraArguments == FunctionCode.ExtraArguments.VARARGS) {
            frame.state.chargeValues(count);
            frame.varargs = start == 0
                    ? arguments
                    : Arrays.copyOfRange(arguments, start, arguments.length);
            return;
        }
        LuaTable table = frame.state.newTable(count, 1);
        for (int i = 0; i < count; i++) {
            table.set(i + 1, arguments[start + i]);
        }
        table.setField("n", (double) count);
        frame.slots[code.parameterCount] = table;
    }
}
