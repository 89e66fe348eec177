package org.bellwether.lua.tree;

import java.util.List;

/// The statements that choose, call and leave.
public final class ControlFlow {
    private ControlFlow() {}

    public static final class IfStatement extends Statement {
        private final Expression[] conditions;
        /// Has one more element than the conditions if there is an `else`.
        private final StatementBlock[] branches;

        public IfStatement(List<Expression> conditions, List<StatementBlock> branches) {
            super(1, join(conditions, join(branches)));
            this.conditions = conditions.toArray(new Expression[0]);
            this.branches = branches.toArray(new StatementBlock[0]);
        }

        @Override
        Completion execute(LuaFrame frame) {
            int chosen = 0;
            while (chosen < conditions.length && !conditions[chosen].test(frame)) {
                chosen++;
            }
            return chosen < branches.length ? branches[chosen].execute(frame) : Completion.NORMAL;
        }
    }

    public static final class CallStatement extends Statement {
        private final CallExpression call;

        public CallStatement(CallExpression call) {
            super(0, call);
            this.call = call;
        }

        @Override
        Completion execute(LuaFrame frame) {
            call.call(frame, false);
            return Completion.NORMAL;
        }
    }

    public static final class BreakStatement extends Statement {
        public BreakStatement() {
            super(1);
        }

        @Override
        Completion execute(LuaFrame frame) {
            return Completion.BREAK;
        }
    }

    public static final class ReturnStatement extends Statement {
        private final ExpressionList values;

        public ReturnStatement(ExpressionList values) {
            super(0, values);
            this.values = values;
        }

        @Override
        Completion execute(LuaFrame frame) {
            frame.results = values.expressions.length == 1
                    ? values.expressions[0].evaluateAll(frame)
                    : values.evaluate(frame, 0);
            return Completion.RETURN;
        }
    }

    /// `return f(x)`, which takes no stack if `f` is a Lua function.
    public static final class TailCall extends Statement {
        private final CallExpression call;

        public TailCall(CallExpression call) {
            super(1, call);
            this.call = call;
        }

        @Override
        Completion execute(LuaFrame frame) {
            frame.results = call.call(frame, true);
            return frame.tailCallee == null ? Completion.RETURN : Completion.TAIL_CALL;
        }
    }
}
