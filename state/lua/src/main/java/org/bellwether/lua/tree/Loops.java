package org.bellwether.lua.tree;

import java.util.Arrays;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// The loops. Each turn is charged, at least by its block.
public final class Loops {
    private Loops() {}

    private static Statement.Completion leave(Statement.Completion ofBody) {
        return ofBody == Statement.Completion.BREAK ? Statement.Completion.NORMAL : ofBody;
    }

    public static final class WhileLoop extends Statement {
        private final Expression condition;
        private final StatementBlock body;

        public WhileLoop(Expression condition, StatementBlock body) {
            super(1, condition, body);
            this.condition = condition;
            this.body = body;
        }

        @Override
        Completion execute(LuaFrame frame) {
            while (condition.test(frame)) {
                Completion completion = body.execute(frame);
                if (completion != Completion.NORMAL) {
                    return leave(completion);
                }
                frame.state.chargeSteps(condition.weight / 2);
            }
            return Completion.NORMAL;
        }
    }

    public static final class RepeatLoop extends Statement {
        private final StatementBlock body;
        private final Expression condition;

        public RepeatLoop(StatementBlock body, Expression condition) {
            super(1, body, condition);
            this.body = body;
            this.condition = condition;
        }

        @Override
        Completion execute(LuaFrame frame) {
            do {
                Completion completion = body.execute(frame);
                if (completion != Completion.NORMAL) {
                    return leave(completion);
                }
                frame.state.chargeSteps(condition.weight / 2);
            } while (!condition.test(frame));
            return Completion.NORMAL;
        }
    }

    /// `for i = first, limit, step`
    public static final class NumericFor extends Statement {
        private final int slot;
        private final ExpressionList range;
        private final StatementBlock body;

        /// @param range three single values
        public NumericFor(int slot, ExpressionList range, StatementBlock body) {
            super(2, range, body);
            this.slot = slot;
            this.range = range;
            this.body = body;
        }

        @Override
        int ownStackBytes() {
            return 2 * NODE_STACK_BYTES;
        }

        @Override
        Completion execute(LuaFrame frame) {
            @Nullable
            Object[] values = range.evaluate(frame, 0);
            var held = frame.hold(values);
            double first = number(frame, values[0], "initial value");
            double limit = number(frame, values[1], "limit");
            double step = number(frame, values[2], "step");
            // Lua subtracts the step and adds it again, which can round.
            for (double i = first - step + step; step > 0 ? i <= limit : limit <= i; i += step) {
                frame.slots[slot] = i;
                Completion completion = body.execute(frame);
                if (completion != Completion.NORMAL) {
                    frame.held = held;
                    return leave(completion);
                }
            }
            frame.held = held;
            return Completion.NORMAL;
        }

        private double number(LuaFrame frame, @Nullable Object value, String role) {
            Double number = frame.state.toNumber(value);
            if (number == null) {
                frame.location = this;
                throw frame.state.error("'for' " + role + " must be a number");
            }
            return number;
        }
    }

    /// `for a, b in iterator, subject, control`
    public static final class GenericFor extends Statement {
        private final int firstSlot;
        private final int count;
        private final ExpressionList start;
        private final StatementBlock body;

        public GenericFor(int firstSlot, int count, ExpressionList start, StatementBlock body) {
            super(2, start, body);
            this.firstSlot = firstSlot;
            this.count = count;
            this.start = start;
            this.body = body;
        }

        @Override
        Completion execute(LuaFrame frame) {
            @Nullable
            Object[] values = Arrays.copyOf(start.evaluate(frame, 0), 3);
            var held = frame.hold(values);
            Completion completion = Completion.NORMAL;
            while (completion == Completion.NORMAL && advance(frame, values)) {
                completion = body.execute(frame);
            }
            frame.held = held;
            return leave(completion);
        }

        private boolean advance(LuaFrame frame, @Nullable Object[] values) {
            LuaState state = frame.state;
            frame.location = this;
            state.chargeSteps(1 + count / 4);
            int callBytes = stackBytes + 4 * CallExpression.CALL_STACK_BYTES;
            state.useStack(callBytes);
            var held = frame.held;
            @Nullable
            Object[] results = LuaValues.all(values[0] instanceof LuaFunction iterator
                    ? iterator.invoke(state, LuaValues.results(values[1], values[2]))
                    : Operators.callHandler(state, values[0], null).invoke(state, values.clone()));
            state.releaseStack(callBytes);
            frame.held = held;
            for (int i = 0; i < count; i++) {
                frame.slots[firstSlot + i] = i < results.length ? results[i] : null;
            }
            values[2] = frame.slots[firstSlot];
            return values[2] != null;
        }

        @Override
        public String calleeName() {
            return "(for generator)";
        }
    }
}
