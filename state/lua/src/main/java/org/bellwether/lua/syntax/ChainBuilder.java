package org.bellwether.lua.syntax;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.lua.tree.Expression;
import org.bellwether.lua.tree.PrimaryExpressions;

/// Keeps the tree of a chain such as `a + b + c + ...` low. The grammar does not limit its length,
/// and evaluating a tree takes stack in proportion to its height.
final class ChainBuilder {
    private static final int HEIGHT_MAX = 24;

    private final List<Expression> pieces = new ArrayList<>();

    /// Returns the left operand for the next operation of the chain.
    Expression extend(Expression left) {
        if (left.height() < HEIGHT_MAX) {
            return left;
        }
        pieces.add(left);
        return new PrimaryExpressions.PreviousPiece(left);
    }

    /// Returns the whole chain, given its last piece.
    Expression finish(Expression last) {
        if (pieces.isEmpty()) {
            return last;
        }
        pieces.add(last);
        return new PrimaryExpressions.LongChain(pieces);
    }
}
