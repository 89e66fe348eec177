package org.bellwether.lua.tree;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.Metamethod;
import org.jspecify.annotations.Nullable;

/// `a .. b .. c`, which allocates one string for all operands.
public final class Concatenation extends Expression {
    private final Expression[] operands;

    private Concatenation(List<Expression> operands) {
        super(2 * operands.size(), join(operands));
        this.operands = operands.toArray(new Expression[0]);
    }

    public static Concatenation of(Expression left, Expression right) {
        List<Expression> operands = new ArrayList<>();
        operands.add(left);
        operands.addAll(right instanceof Concatenation more
                ? Arrays.asList(more.operands)
                : List.of(right));
        return new Concatenation(operands);
    }

    public int operandCount() {
        return operands.length;
    }

    @Override
    int ownStackBytes() {
        return 2 * NODE_STACK_BYTES;
    }

    @Override
    @Nullable
    Object evaluate(LuaFrame frame) {
        var values = new @Nullable Object[operands.length];
        var held = frame.hold(values);
        for (int i = 0; i < values.length; i++) {
            values[i] = operands[i].evaluate(frame);
        }
        int last = values.length - 1;
        while (last > 0) {
            int first = last - 1;
            if (isText(values[first]) && isText(values[last])) {
                while (first > 0 && isText(values[first - 1])) {
                    first--;
                }
                values[first] = concatenate(frame.state, values, first, last);
            } else {
                values[first] = callMetamethod(frame, values, first);
            }
            last = first;
        }
        frame.held = held;
        return values[0];
    }

    private static boolean isText(@Nullable Object value) {
        return value instanceof LuaString || value instanceof Double;
    }

    private static LuaString concatenate(LuaState state, @Nullable Object[] values, int first,
            int last) {
        long length = 0;
        for (int i = first; i <= last; i++) {
            LuaString text = requireNonNull(state.toText(values[i]));
            values[i] = text;
            length += text.length();
        }
        byte[] result = state.newBytes(length);
        int at = 0;
        for (int i = first; i <= last; i++) {
            byte[] part = ((LuaString) requireNonNull(values[i])).bytes();
            System.arraycopy(part, 0, result, at, part.length);
            at += part.length;
        }
        return LuaString.wrap(result);
    }

    private @Nullable Object callMetamethod(LuaFrame frame, @Nullable Object[] values, int first) {
        frame.location = this;
        Object left = values[first];
        Object right = values[first + 1];
        Object handler = Operators.eitherHandler(frame.state, left, right, Metamethod.CONCAT);
        if (handler == null) {
            int wrong = isText(left) ? first + 1 : first;
            throw Operators.typeError(frame.state, "concatenate", values[wrong],
                    operands[wrong].name());
        }
        return Operators.callMetamethod(frame.state, handler, left, right);
    }
}
