package org.bellwether.lua.tree;

import org.bellwether.lua.value.LuaPower;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.Metamethod;
import org.jspecify.annotations.Nullable;

/// `+`, `-`, `*`, `/`, `%` and `^`.
public final class ArithmeticOperation extends Expression {
    private static final int POWER_WEIGHT = 12;

    private final Metamethod operator;
    private final Expression left;
    private final Expression right;
    private final boolean readsLeftLate;

    public ArithmeticOperation(Metamethod operator, Expression left, Expression right) {
        super(operator == Metamethod.POW ? POWER_WEIGHT : 2, left, right);
        this.operator = operator;
        this.left = left;
        this.right = right;
        this.readsLeftLate = left.isReadAfter(right);
    }

    @Override
    int ownStackBytes() {
        return 2 * NODE_STACK_BYTES;
    }

    @Override
    @Nullable
    Object evaluate(LuaFrame frame) {
        Object a = left.evaluate(frame);
        var held = frame.hold(right.isPlain() ? null : a);
        Object b = right.evaluate(frame);
        frame.held = held;
        if (readsLeftLate) {
            a = left.evaluate(frame);
        }
        if (a instanceof Double x && b instanceof Double y) {
            return compute(x, y);
        }
        return convertAndCompute(frame, a, b);
    }

    private double compute(double x, double y) {
        return switch (operator) {
            case ADD -> x + y;
            case SUB -> x - y;
            case MUL -> x * y;
            case DIV -> x / y;
            case MOD -> x - Math.floor(x / y) * y;
            case POW -> LuaPower.of(x, y);
            default -> throw new IllegalStateException("Not a binary operator: " + operator);
        };
    }

    private @Nullable Object convertAndCompute(LuaFrame frame, @Nullable Object a,
            @Nullable Object b) {
        LuaState state = frame.state;
        frame.location = this;
        Double x = state.toNumber(a);
        Double y = state.toNumber(b);
        if (x != null && y != null) {
            return compute(x, y);
        }
        Object handler = Operators.eitherHandler(state, a, b, operator);
        if (handler == null) {
            throw Operators.typeError(state, "perform arithmetic on", x == null ? a : b,
                    (x == null ? left : right).name());
        }
        return Operators.callMetamethod(state, handler, a, b);
    }
}
