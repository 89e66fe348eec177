package org.bellwether.lua.tree;

import java.util.List;

/// A list of statements. It charges the steps of all of them when it starts, so that the other
/// nodes count nothing on their usual path.
public final class StatementBlock extends Statement {
    private final Statement[] statements;
    private final int steps;

    public StatementBlock(List<Statement> statements) {
        super(0, join(statements));
        this.statements = statements.toArray(new Statement[0]);
        this.steps = 1 + weight / 2;
    }

    @Override
    Completion execute(LuaFrame frame) {
        frame.state.chargeSteps(steps);
        for (Statement statement : statements) {
            Completion completion = statement.execute(frame);
            if (completion != Completion.NORMAL) {
                return completion;
            }
        }
        return Completion.NORMAL;
    }
}
