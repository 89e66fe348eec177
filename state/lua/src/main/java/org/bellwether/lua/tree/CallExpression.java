package org.bellwether.lua.tree;

import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// A call of a function, or of a method: `f(x)`, `object:name(x)`.
public final class CallExpression extends Expression {
    /// The stack between a call and the first node of the called function.
    static final int CALL_STACK_BYTES = 160;

    private final Expression target;
    private final @Nullable LuaString method;
    private final ExpressionList arguments;
    private final MethodLookup lookup = new MethodLookup();

    /// The lookup of a method has a line of its own, and names no function.
    private static final class MethodLookup extends TreeNode {
        MethodLookup() {
            super(0);
        }
    }

    public CallExpression(Expression target, @Nullable LuaString method, ExpressionList arguments,
            int methodLine) {
        super(method == null ? 2 : 4, target, arguments);
        this.target = target;
        this.method = method;
        this.arguments = arguments;
        lookup.line = methodLine;
    }

    @Override
    int ownStackBytes() {
        return 3 * NODE_STACK_BYTES;
    }

    @Override
    @Nullable
    Object evaluate(LuaFrame frame) {
        return LuaValues.first(call(frame, false));
    }

    @Override
    @Nullable
    Object evaluateAll(LuaFrame frame) {
        return call(frame, false);
    }

    /// Returns the results. A tail call of a Lua function only sets the frame's callee, and
    /// returns the arguments.
    @Nullable
    Object call(LuaFrame frame, boolean isTailCall) {
        Object function = target.evaluate(frame);
        var held = frame.hold(function);
        @Nullable
        Object[] values;
        if (method == null) {
            values = arguments.evaluate(frame, 0);
        } else {
            Object receiver = function;
            function = findMethod(frame, receiver, method);
            frame.hold(function);
            values = arguments.evaluate(frame, 1);
            values[0] = receiver;
        }
        frame.hold(values);
        frame.location = this;
        LuaState state = frame.state;
        if (!(function instanceof LuaFunction)) {
            values = state.prepend(function, values);
            function = Operators.callHandler(state, function, callee());
        }
        if (isTailCall && function instanceof LuaClosure closure) {
            frame.tailCallee = closure;
            return values;
        }
        state.useStack(stackBytes + CALL_STACK_BYTES);
        Object results = ((LuaFunction) function).invoke(state, values);
        state.releaseStack(stackBytes + CALL_STACK_BYTES);
        frame.held = held;
        return results;
    }

    private @Nullable Object findMethod(LuaFrame frame, @Nullable Object receiver, LuaString name) {
        frame.location = lookup;
        frame.state.useStack(stackBytes);
        Object function = Operators.index(frame.state, receiver, name, target);
        frame.state.releaseStack(stackBytes);
        return function;
    }

    private @Nullable VariableName callee() {
        return method == null ? target.name() : new VariableName("method", method.toString());
    }

    @Override
    public boolean hasManyValues() {
        return true;
    }

    @Override
    public String calleeName() {
        VariableName name = callee();
        return name == null ? "?" : name.name();
    }

    @Override
    public boolean isMethodCall() {
        return method != null;
    }
}
