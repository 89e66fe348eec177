package org.bellwether.lua.tree;

import org.bellwether.lua.value.ChunkName;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;

/// A compiled function.
public final class FunctionCode {
    /// The handling of extra arguments.
    public enum ExtraArguments {
        DROPPED, VARARGS,
        /// A function with `...` that never uses it gets the table `arg`, as in Lua 5.0.
        ARG_TABLE
    }

    /// The variables of a function. The parameters have the first slots.
    public record FrameLayout(int parameterCount, ExtraArguments extraArguments, int slotCount) {}

    final ChunkName chunk;
    final StatementBlock body;
    final int parameterCount;
    final ExtraArguments extraArguments;
    final int slotCount;
    final int stackBytesMax;

    public FunctionCode(ChunkName chunk, FrameLayout layout, StatementBlock body, LuaState state) {
        this.chunk = chunk;
        this.body = body;
        this.parameterCount = layout.parameterCount();
        this.extraArguments = layout.extraArguments();
        this.slotCount = layout.slotCount();
        state.useStack(body.height * TreeNode.NODE_STACK_BYTES);
        this.stackBytesMax = body.measureStack(0);
        state.releaseStack(body.height * TreeNode.NODE_STACK_BYTES);
    }

    /// Returns the function of a whole chunk, which has no upvalues.
    public LuaFunction newMainFunction(LuaState state) {
        return new LuaClosure(state, this, new SharedVariable[0]);
    }
}
