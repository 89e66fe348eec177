package org.bellwether.lua.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that declare or change variables.
public final class Assignments {
    private Assignments() {}

    /// `local a, b = ...`. It replaces the slots, so that each closure keeps its own variable.
    public static final class LocalDeclaration extends Statement {
        private final int firstSlot;
        private final int count;
        private final ExpressionList values;
        private final @Nullable Expression onlyValue;

        public LocalDeclaration(int firstSlot, int count, ExpressionList values) {
            super(count, values);
            this.firstSlot = firstSlot;
            this.count = count;
            this.values = values;
            this.onlyValue = count == 1 && values.expressions.length == 1
                    ? values.expressions[0]
                    : null;
        }

        @Override
        Completion execute(LuaFrame frame) {
            if (onlyValue != null) {
                frame.slots[firstSlot] = onlyValue.evaluate(frame);
                return Completion.NORMAL;
            }
            @Nullable
            Object[] all = values.evaluate(frame, 0);
            for (int i = 0; i < count; i++) {
                frame.slots[firstSlot + i] = i < all.length ? all[i] : null;
            }
            return Completion.NORMAL;
        }
    }

    public static final class SingleAssignment extends Statement {
        private final Variables.Assignable target;
        private final Expression value;

        public SingleAssignment(Variables.Assignable target, Expression value) {
            super(1, target, value);
            this.target = target;
            this.value = value;
        }

        @Override
        int ownStackBytes() {
            return 3 * NODE_STACK_BYTES;
        }

        @Override
        Completion execute(LuaFrame frame) {
            target.assign(frame, value);
            return Completion.NORMAL;
        }
    }

    /// Evaluates everything from left to right, then assigns from right to left.
    public static final class MultipleAssignment extends Statement {
        private final Variables.Assignable[] targets;
        private final ExpressionList values;

        public MultipleAssignment(List<Variables.Assignable> targets, ExpressionList values) {
            super(2 + targets.size(), join(targets, values));
            this.targets = targets.toArray(new Variables.Assignable[0]);
            this.values = values;
        }

        @Override
        int ownStackBytes() {
            return 2 * NODE_STACK_BYTES;
        }

        @Override
        Completion execute(LuaFrame frame) {
            Variables.@Nullable TableSlot[] slots = new Variables.TableSlot[targets.length];
            var held = frame.held;
            for (int i = 0; i < targets.length; i++) {
                slots[i] = targets[i].locate(frame);
            }
            @Nullable
            Object[] all = values.evaluate(frame, 0);
            frame.hold(all);
            for (int i = targets.length - 1; i >= 0; i--) {
                targets[i].store(frame, slots[i], i < all.length ? all[i] : null);
            }
            frame.held = held;
            return Completion.NORMAL;
        }
    }
}
