package org.bellwether.lua.syntax;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.lua.tree.FunctionCode;
import org.bellwether.lua.tree.Variables;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.jspecify.annotations.Nullable;

/// The variables of a function while it is parsed. A local variable's slot is its place in the
/// list of the variables in scope.
final class FunctionScope {
    private static final int LOCALS_MAX = 200;
    private static final int UPVALUES_MAX = 60;
    private static final int NOT_FOUND = Integer.MIN_VALUE;

    final @Nullable FunctionScope enclosing;
    int parameterCount;
    FunctionCode.ExtraArguments extraArguments = FunctionCode.ExtraArguments.DROPPED;
    int loopDepth;

    private final LuaLexer lexer;
    private final LuaState state;
    /// Zero for the main function.
    private final int firstLine;
    private final List<String> locals = new ArrayList<>();
    private final List<Integer> captures = new ArrayList<>();
    /// The locals from this one on are declared, but not in scope yet.
    private int visibleCount;
    private int slotCount;

    FunctionScope(@Nullable FunctionScope enclosing, LuaLexer lexer, LuaState state,
            int firstLine) {
        this.enclosing = enclosing;
        this.lexer = lexer;
        this.state = state;
        this.firstLine = firstLine;
    }

    int localCount() {
        return locals.size();
    }

    /// Returns the slot of a new variable, which is in scope after [#reveal].
    int declare(String name) {
        if (locals.size() == LOCALS_MAX) {
            throw limitError(LOCALS_MAX, "local variables");
        }
        locals.add(name);
        slotCount = Math.max(slotCount, locals.size());
        return locals.size() - 1;
    }

    void reveal() {
        visibleCount = locals.size();
    }

    void dropLocalsFrom(int slot) {
        locals.subList(slot, locals.size()).clear();
        visibleCount = slot;
    }

    Variables.Assignable resolve(LuaString name) {
        String text = name.toString();
        int found = find(text);
        if (found == NOT_FOUND) {
            return new Variables.GlobalVariable(name);
        }
        return found >= 0
                ? new Variables.LocalVariable(found, text)
                : new Variables.Upvalue(~found, text);
    }

    /// Returns a slot, or the complement of an upvalue's index.
    private int find(String name) {
        state.chargeSteps(1 + visibleCount * (4L + name.length() / 16) / 16 + captures.size() / 8);
        for (int slot = visibleCount - 1; slot >= 0; slot--) {
            if (locals.get(slot).equals(name)) {
                return slot;
            }
        }
        int source = enclosing == null ? NOT_FOUND : enclosing.find(name);
        if (source == NOT_FOUND) {
            return NOT_FOUND;
        }
        if (!captures.contains(source)) {
            if (captures.size() == UPVALUES_MAX) {
                throw limitError(UPVALUES_MAX, "upvalues");
            }
            captures.add(source);
        }
        return ~captures.indexOf(source);
    }

    LuaError limitError(int limit, String what) {
        return lexer.errorWithoutToken(
                (firstLine == 0 ? "main function" : "function at line " + firstLine)
                        + " has more than " + limit + " " + what);
    }

    int[] captures() {
        return captures.stream().mapToInt(Integer::intValue).toArray();
    }

    FunctionCode.FrameLayout layout() {
        return new FunctionCode.FrameLayout(parameterCount, extraArguments, slotCount);
    }
}
