package org.bellwether.lua.tree;

import java.util.List;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// The expressions without an operator.
public final class PrimaryExpressions {
    private PrimaryExpressions() {}

    public static final class Literal extends Expression {
        final @Nullable Object value;

        public Literal(@Nullable Object value) {
            super(1);
            this.value = value;
        }

        public @Nullable Object value() {
            return value;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            return value;
        }
    }

    /// `...`
    public static final class Varargs extends Expression {
        public Varargs() {
            super(1);
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            return LuaValues.first(frame.varargs);
        }

        @Override
        Object evaluateAll(LuaFrame frame) {
            return frame.varargs;
        }

        @Override
        public boolean hasManyValues() {
            return true;
        }
    }

    /// Keeps only the first value of a call or of `...`.
    public static final class FirstValue extends Expression {
        private final Expression inner;

        public FirstValue(Expression inner) {
            super(1, inner);
            this.inner = inner;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            return inner.evaluate(frame);
        }
    }

    /// A long chain such as `a + b + c + ...` or `a.b.c...`, cut into pieces so that the tree stays
    /// low. Each piece begins with a [PreviousPiece].
    public static final class LongChain extends Expression {
        private final Expression[] pieces;

        public LongChain(List<Expression> pieces) {
            super(pieces.size(), join(pieces));
            this.pieces = pieces.toArray(new Expression[0]);
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            Object value = pieces[0].evaluate(frame);
            for (int i = 1; i < pieces.length; i++) {
                frame.chainValue = value;
                value = pieces[i].evaluate(frame);
            }
            return value;
        }

        @Override
        @Nullable
        VariableName name() {
            return pieces[pieces.length - 1].name();
        }
    }

    /// The value of the piece before, in a [LongChain]. A piece evaluates this node first.
    public static final class PreviousPiece extends Expression {
        private final Expression piece;

        public PreviousPiece(Expression piece) {
            super(1);
            this.piece = piece;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            return frame.chainValue;
        }

        @Override
        @Nullable
        VariableName name() {
            return piece.name();
        }
    }

    /// `function ... end`
    public static final class FunctionLiteral extends Expression {
        private final FunctionCode code;
        private final int[] captures;

        /// @param captures for each upvalue a slot of the enclosing function, or the complement
        ///     (`~`) of the index of one of its upvalues
        public FunctionLiteral(FunctionCode code, int[] captures) {
            super(2);
            this.code = code;
            this.captures = captures;
        }

        @Override
        Object evaluate(LuaFrame frame) {
            frame.state.chargeMemory(LuaClosure.bytesWith(captures.length));
            var upvalues = new SharedVariable[captures.length];
            for (int i = 0; i < captures.length; i++) {
                int source = captures[i];
                if (source < 0) {
                    upvalues[i] = frame.upvalues[~source];
                } else if (frame.slots[source] instanceof SharedVariable shared) {
                    upvalues[i] = shared;
                } else {
                    upvalues[i] = new SharedVariable(frame.slots[source]);
                    frame.slots[source] = upvalues[i];
                }
            }
            return new LuaClosure(frame.state, code, upvalues);
        }
    }
}
