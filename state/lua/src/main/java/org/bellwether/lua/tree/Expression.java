package org.bellwether.lua.tree;

import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// A node that has a value.
public abstract class Expression extends TreeNode {
    Expression(int ownWeight, TreeNode... children) {
        super(ownWeight, children);
    }

    abstract @Nullable Object evaluate(LuaFrame frame);

    boolean test(LuaFrame frame) {
        return LuaValues.isTrue(evaluate(frame));
    }

    /// Returns all values, in the form of a function's results.
    @Nullable
    Object evaluateAll(LuaFrame frame) {
        return evaluate(frame);
    }

    /// Returns true for a call and for `...`, which can have any number of values.
    public boolean hasManyValues() {
        return false;
    }

    /// Returns how error messages refer to the value, or null if it has no name.
    @Nullable
    VariableName name() {
        return null;
    }

    /// Returns true if evaluating this runs no code and allocates nothing, so that an earlier
    /// operand need not be [held][LuaFrame#hold] meanwhile.
    final boolean isPlain() {
        return this instanceof PrimaryExpressions.Literal || this instanceof Variables.LocalVariable
                || this instanceof Variables.Upvalue;
    }

    /// Returns true if this operand must be read again after a later one. Lua reads a local
    /// variable only when it performs the operation, so it sees what a call has assigned.
    final boolean isReadAfter(Expression later) {
        return this instanceof Variables.LocalVariable && later.containsCall;
    }
}
