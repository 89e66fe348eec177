package org.bellwether.lua.tree;

import java.util.Arrays;
import java.util.List;
import org.bellwether.lua.value.LuaState;
import org.jspecify.annotations.Nullable;

/// Expressions with commas between them. The last one contributes all its values.
public final class ExpressionList extends TreeNode {
    final Expression[] expressions;
    private final boolean endsWithMany;
    /// Whether a value must be held while a later one is evaluated.
    private final boolean holdsValues;

    public ExpressionList(List<Expression> expressions) {
        super(1, join(expressions));
        this.expressions = expressions.toArray(new Expression[0]);
        this.endsWithMany = !expressions.isEmpty() && expressions.getLast().hasManyValues();
        this.holdsValues = !expressions.stream().skip(1).allMatch(Expression::isPlain);
    }

    /// Returns a new array with the values, after `offset` free places.
    @Nullable
    Object[] evaluate(LuaFrame frame, int offset) {
        var values = new @Nullable Object[offset + expressions.length];
        var held = frame.hold(holdsValues ? values : null);
        int singles = endsWithMany ? expressions.length - 1 : expressions.length;
        for (int i = 0; i < singles; i++) {
            values[offset + i] = expressions[i].evaluate(frame);
        }
        if (endsWithMany) {
            Object last = expressions[singles].evaluateAll(frame);
            if (last instanceof Object[] many) {
                values = replaceLast(frame.state, values, many);
            } else {
                values[offset + singles] = last;
            }
        }
        frame.held = held;
        return values;
    }

    private static @Nullable Object[] replaceLast(LuaState state, @Nullable Object[] values,
            @Nullable Object[] many) {
        int kept = values.length - 1;
        state.chargeValues(kept + many.length, many);
        @Nullable
        Object[] all = Arrays.copyOf(values, kept + many.length);
        System.arraycopy(many, 0, all, kept, many.length);
        return all;
    }
}
