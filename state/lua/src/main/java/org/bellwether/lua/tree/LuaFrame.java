package org.bellwether.lua.tree;

import org.bellwether.lua.value.CallFrame;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaValues;
import org.bellwether.lua.value.MemoryCount;
import org.jspecify.annotations.Nullable;

/// The variables of one call of a Lua function.
final class LuaFrame extends CallFrame {
    final LuaState state;
    /// A slot holds the value of a local variable, or a [SharedVariable] once a closure uses it.
    final @Nullable Object[] slots;
    final SharedVariable[] upvalues;
    @Nullable
    Object[] varargs = LuaValues.NONE;
    /// The results after a `return`, or the arguments of a tail call.
    @Nullable
    Object results = LuaValues.NONE;
    @Nullable
    LuaClosure tailCallee;
    /// Passes a value from one piece of a [PrimaryExpressions.LongChain] to the next.
    @Nullable
    Object chainValue;

    LuaFrame(LuaState state, CallFrame caller, LuaClosure closure) {
        super(caller, closure.code.chunk);
        this.state = state;
        this.slots = new Object[closure.code.slotCount];
        this.upvalues = closure.upvalues;
    }

    @Override
    protected void addTo(MemoryCount count) {
        super.addTo(count);
        for (Object slot : slots) {
            count.add(slot instanceof SharedVariable shared ? shared.value : slot);
        }
        for (SharedVariable upvalue : upvalues) {
            count.add(upvalue.value);
        }
        count.add(varargs);
        count.add(results);
        count.add(tailCallee);
        count.add(chainValue);
    }
}
