package org.bellwether.lua.tree;

import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.Metamethod;
import org.jspecify.annotations.Nullable;

/// `-` and `#`.
public final class UnaryOperations {
    private UnaryOperations() {}

    public static final class UnaryMinus extends Expression {
        private final Expression operand;

        public UnaryMinus(Expression operand) {
            super(2, operand);
            this.operand = operand;
        }

        @Override
        int ownStackBytes() {
            return 2 * NODE_STACK_BYTES;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            Object value = operand.evaluate(frame);
            Double number = frame.state.toNumber(value);
            if (number != null) {
                return -number;
            }
            frame.location = this;
            Object handler = frame.state.metamethod(value, Metamethod.UNM);
            if (handler == null) {
                throw Operators.typeError(frame.state, "perform arithmetic on", value,
                        operand.name());
            }
            return Operators.callMetamethod(frame.state, handler, value, value);
        }
    }

    public static final class LengthOf extends Expression {
        private final Expression operand;

        public LengthOf(Expression operand) {
            super(2, operand);
            this.operand = operand;
        }

        @Override
        int ownStackBytes() {
            return 2 * NODE_STACK_BYTES;
        }

        @Override
        Object evaluate(LuaFrame frame) {
            Object value = operand.evaluate(frame);
            if (value instanceof LuaTable table) {
                return (double) table.length();
            }
            if (value instanceof LuaString text) {
                return (double) text.length();
            }
            frame.location = this;
            throw Operators.typeError(frame.state, "get length of", value, operand.name());
        }
    }
}
