package org.bellwether.lua.tree;

import org.bellwether.lua.value.CallFrame;
import org.bellwether.lua.value.JavaFunction;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.bellwether.lua.value.Metamethod;
import org.jspecify.annotations.Nullable;

/// The general case of each operator: conversions, metamethods and errors. A node sets its frame's
/// location before it calls these methods. Java functions use the `...FromJava` ones.
public final class Operators {
    private static final int METATABLE_CHAIN_MAX = 100;
    private static final int METAMETHOD_STACK_BYTES = 1100;

    private Operators() {}

    /// Returns `table[key]`, with metamethods.
    public static @Nullable Object indexFromJava(LuaState state, LuaTable table,
            @Nullable Object key) {
        Object value = table.get(key);
        if (value != null || table.metatable() == null) {
            return value;
        }
        return inJavaFrame(state, _ -> index(state, table, key, null));
    }

    /// Returns `left < right`, with metamethods.
    public static boolean isLessFromJava(LuaState state, @Nullable Object left,
            @Nullable Object right) {
        if (left instanceof Double a && right instanceof Double b) {
            return a < b;
        }
        if (left instanceof LuaString a && right instanceof LuaString b) {
            return compare(state, a, b) < 0;
        }
        return LuaValues.isTrue(inJavaFrame(state, _ -> isLess(state, left, right, false)));
    }

    private static @Nullable Object inJavaFrame(LuaState state, JavaFunction operation) {
        return state.call(state.newFunction(operation));
    }

    static @Nullable Object index(LuaState state, @Nullable Object start, @Nullable Object key,
            @Nullable Expression source) {
        Object object = start;
        for (int i = 0; i < METATABLE_CHAIN_MAX; i++) {
            state.chargeSteps(2);
            Object value = object instanceof LuaTable table ? table.get(key) : null;
            if (value != null) {
                return value;
            }
            Object handler = state.metamethod(object, Metamethod.INDEX);
            if (handler == null) {
                if (object instanceof LuaTable) {
                    return null;
                }
                throw typeError(state, "index", object, i == 0 ? nameOf(source) : null);
            }
            if (handler instanceof LuaFunction) {
                return callMetamethod(state, handler, object, key);
            }
            object = handler;
        }
        throw state.error("loop in gettable");
    }

    static void assign(LuaState state, Variables.TableSlot slot, @Nullable Object value,
            @Nullable Expression source) {
        Object object = slot.table();
        Object key = slot.key();
        for (int i = 0; i < METATABLE_CHAIN_MAX; i++) {
            state.chargeSteps(3);
            Object handler = state.metamethod(object, Metamethod.NEWINDEX);
            if (object instanceof LuaTable table) {
                String problem = table.isReadOnly()
                        ? LuaTable.READ_ONLY_MESSAGE
                        : LuaTable.keyProblem(key);
                if (problem != null) {
                    throw state.error(problem);
                }
                if (handler == null || table.get(key) != null) {
                    table.set(key, value);
                    return;
                }
            } else if (handler == null) {
                throw typeError(state, "index", object, i == 0 ? nameOf(source) : null);
            }
            if (handler instanceof LuaFunction) {
                callMetamethod(state, handler, object, key, value);
                return;
            }
            object = handler;
        }
        throw state.error("loop in settable");
    }

    static boolean areEqual(LuaState state, LuaTable left, LuaTable right) {
        Object handler = sharedHandler(state, left, right, Metamethod.EQ);
        return handler != null && LuaValues.isTrue(callMetamethod(state, handler, left, right));
    }

    static boolean isLess(LuaState state, @Nullable Object left, @Nullable Object right,
            boolean orEqual) {
        if (left instanceof LuaString a && right instanceof LuaString b) {
            return compare(state, a, b) < (orEqual ? 1 : 0);
        }
        Object handler = sharedHandler(state, left, right, orEqual ? Metamethod.LE : Metamethod.LT);
        if (handler != null) {
            return LuaValues.isTrue(callMetamethod(state, handler, left, right));
        }
        Object opposite = orEqual ? sharedHandler(state, right, left, Metamethod.LT) : null;
        if (opposite != null) {
            return !LuaValues.isTrue(callMetamethod(state, opposite, right, left));
        }
        String leftType = LuaValues.typeName(left);
        String rightType = LuaValues.typeName(right);
        throw state.error("attempt to compare " + (leftType.equals(rightType)
                ? "two " + leftType + " values"
                : leftType + " with " + rightType));
    }

    private static int compare(LuaState state, LuaString left, LuaString right) {
        state.chargeSteps(1 + Math.min(left.length(), right.length()) / 64);
        return left.compareTo(right);
    }

    private static @Nullable Object sharedHandler(LuaState state, @Nullable Object left,
            @Nullable Object right, Metamethod event) {
        state.chargeSteps(2);
        Object handler = state.metamethod(left, event);
        return state.rawEquals(handler, state.metamethod(right, event)) ? handler : null;
    }

    /// Returns the metamethod of the left operand, or else that of the right one.
    static @Nullable Object eitherHandler(LuaState state, @Nullable Object left,
            @Nullable Object right, Metamethod event) {
        Object handler = state.metamethod(left, event);
        return handler != null ? handler : state.metamethod(right, event);
    }

    static @Nullable Object callMetamethod(LuaState state, Object handler,
            @Nullable Object... arguments) {
        CallFrame frame = state.frame();
        int stackBytes = METAMETHOD_STACK_BYTES
                + (frame.location instanceof TreeNode node ? node.stackBytes : 0);
        state.chargeSteps(3);
        state.useStack(stackBytes);
        var held = frame.hold(arguments);
        frame.hold(handler);
        Object results = handler instanceof LuaFunction function
                ? function.invoke(state, arguments)
                : callHandler(state, handler, null).invoke(state,
                        state.prepend(handler, arguments));
        frame.held = held;
        state.releaseStack(stackBytes);
        return LuaValues.first(results);
    }

    /// Returns the `__call` function of a value that is no function.
    static LuaFunction callHandler(LuaState state, @Nullable Object value,
            @Nullable VariableName name) {
        state.chargeSteps(2);
        if (state.metamethod(value, Metamethod.CALL) instanceof LuaFunction handler) {
            return handler;
        }
        throw typeError(state, "call", value, name);
    }

    static LuaError typeError(LuaState state, String action, @Nullable Object value,
            @Nullable VariableName name) {
        String type = "a " + LuaValues.typeName(value) + " value";
        return state.error(
                "attempt to " + action + " " + (name == null ? type : name + " (" + type + ")"));
    }

    private static @Nullable VariableName nameOf(@Nullable Expression source) {
        return source == null ? null : source.name();
    }
}
