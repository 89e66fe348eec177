package org.bellwether.lua.tree;

import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// Comparisons, `not`, `and` and `or`.
public final class LogicalOperations {
    private LogicalOperations() {}

    /// `==` and `~=`.
    public static final class Equality extends Expression {
        private final Expression left;
        private final Expression right;
        private final boolean expected;
        private final boolean readsLeftLate;

        public Equality(Expression left, Expression right, boolean expected) {
            super(1, left, right);
            this.left = left;
            this.right = right;
            this.expected = expected;
            this.readsLeftLate = left.isReadAfter(right);
        }

        @Override
        Object evaluate(LuaFrame frame) {
            return test(frame);
        }

        @Override
        boolean test(LuaFrame frame) {
            Object a = left.evaluate(frame);
            var held = frame.hold(right.isPlain() ? null : a);
            Object b = right.evaluate(frame);
            frame.held = held;
            if (readsLeftLate) {
                a = left.evaluate(frame);
            }
            if (frame.state.rawEquals(a, b)) {
                return expected;
            }
            if (a instanceof LuaTable x && x.metatable() != null && b instanceof LuaTable y) {
                frame.location = this;
                return Operators.areEqual(frame.state, x, y) == expected;
            }
            return !expected;
        }
    }

    /// `<` and `<=`; with swapped operands, `>` and `>=`.
    public static final class OrderComparison extends Expression {
        private final Expression left;
        private final Expression right;
        private final boolean swapped;
        private final boolean orEqual;
        private final boolean readsLeftLate;

        public OrderComparison(Expression left, Expression right, boolean swapped,
                boolean orEqual) {
            super(1, left, right);
            this.left = left;
            this.right = right;
            this.swapped = swapped;
            this.orEqual = orEqual;
            this.readsLeftLate = left.isReadAfter(right);
        }

        @Override
        Object evaluate(LuaFrame frame) {
            return test(frame);
        }

        @Override
        boolean test(LuaFrame frame) {
            Object a = left.evaluate(frame);
            var held = frame.hold(right.isPlain() ? null : a);
            Object b = right.evaluate(frame);
            frame.held = held;
            if (readsLeftLate) {
                a = left.evaluate(frame);
            }
            Object low = swapped ? b : a;
            Object high = swapped ? a : b;
            if (low instanceof Double x && high instanceof Double y) {
                return orEqual ? x <= y : x < y;
            }
            frame.location = this;
            return Operators.isLess(frame.state, low, high, orEqual);
        }
    }

    public static final class LogicalNot extends Expression {
        private final Expression operand;

        public LogicalNot(Expression operand) {
            super(1, operand);
            this.operand = operand;
        }

        @Override
        Object evaluate(LuaFrame frame) {
            return !operand.test(frame);
        }

        @Override
        boolean test(LuaFrame frame) {
            return !operand.test(frame);
        }
    }

    /// `or`, which stops at true, and `and`, which stops at false.
    public static final class ShortCircuit extends Expression {
        private final Expression left;
        private final Expression right;
        private final boolean stopsAt;

        public ShortCircuit(Expression left, Expression right, boolean stopsAt) {
            super(1, left, right);
            this.left = left;
            this.right = right;
            this.stopsAt = stopsAt;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            Object value = left.evaluate(frame);
            return LuaValues.isTrue(value) == stopsAt ? value : right.evaluate(frame);
        }

        @Override
        boolean test(LuaFrame frame) {
            return left.test(frame) == stopsAt ? stopsAt : right.test(frame);
        }
    }
}
