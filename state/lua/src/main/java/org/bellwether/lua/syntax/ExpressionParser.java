package org.bellwether.lua.syntax;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.lua.tree.ArithmeticOperation;
import org.bellwether.lua.tree.CallExpression;
import org.bellwether.lua.tree.Concatenation;
import org.bellwether.lua.tree.Expression;
import org.bellwether.lua.tree.ExpressionList;
import org.bellwether.lua.tree.FunctionCode;
import org.bellwether.lua.tree.LogicalOperations;
import org.bellwether.lua.tree.PrimaryExpressions;
import org.bellwether.lua.tree.TableConstructor;
import org.bellwether.lua.tree.TreeNode;
import org.bellwether.lua.tree.UnaryOperations;
import org.bellwether.lua.tree.Variables;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.Metamethod;
import org.jspecify.annotations.Nullable;

/// Parses expressions by precedence climbing.
final class ExpressionParser {
    private static final int UNARY_PRECEDENCE = 8;

    private final LuaParser parser;
    private final LuaLexer lexer;
    private final LuaState state;
    private boolean endedInParentheses;

    ExpressionParser(LuaParser parser, LuaLexer lexer, LuaState state) {
        this.parser = parser;
        this.lexer = lexer;
        this.state = state;
    }

    Expression expression() {
        return settle(operation(0));
    }

    /// Parses expressions with commas between them.
    List<Expression> list() {
        List<Expression> list = unsettledList();
        settle(list.getLast());
        return list;
    }

    private List<Expression> unsettledList() {
        List<Expression> list = new ArrayList<>();
        list.add(operation(0));
        while (lexer.accept(TokenKind.COMMA)) {
            settle(list.getLast());
            list.add(operation(0));
        }
        return list;
    }

    /// Gives a node without a line that of the last token. Lua emits the read of a variable only
    /// when it knows the use of the value, which can be a token later.
    <T extends TreeNode> T settle(T node) {
        if (node.line() == 0) {
            node.setLine(lexer.lastLine());
        }
        return node;
    }

    static Expression single(Expression expression) {
        return expression.hasManyValues()
                ? new PrimaryExpressions.FirstValue(expression)
                : expression;
    }

    /// Returns true if the last result of [#suffixed] was `(...)`, which is no variable.
    boolean endedInParentheses() {
        return endedInParentheses;
    }

    private static int precedence(TokenKind operator) {
        return switch (operator) {
            case OR -> 1;
            case AND -> 2;
            case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> 3;
            case CONCAT -> 5;
            case PLUS, MINUS -> 6;
            case STAR, SLASH, PERCENT -> 7;
            case CARET -> 10;
            default -> 0;
        };
    }

    /// Parses the operators whose precedence is above the limit.
    private Expression operation(int limit) {
        parser.enterLevel();
        TokenKind first = lexer.kind();
        Expression left;
        if (first == TokenKind.NOT || first == TokenKind.MINUS || first == TokenKind.HASH) {
            lexer.advance();
            left = settle(unary(first, settle(operation(UNARY_PRECEDENCE))));
        } else {
            left = term();
        }
        var chain = new ChainBuilder();
        while (precedence(lexer.kind()) > limit) {
            TokenKind operator = lexer.kind();
            lexer.advance();
            left = chain.extend(settle(left));
            boolean bindsRight = operator == TokenKind.CONCAT || operator == TokenKind.CARET;
            Expression right = settle(operation(precedence(operator) - (bindsRight ? 1 : 0)));
            left = settle(binary(operator, left, right));
        }
        parser.leaveLevel();
        return chain.finish(left);
    }

    private static Expression unary(TokenKind operator, Expression operand) {
        if (operator == TokenKind.NOT) {
            return new LogicalOperations.LogicalNot(operand);
        }
        if (operator == TokenKind.HASH) {
            return new UnaryOperations.LengthOf(operand);
        }
        return operand instanceof PrimaryExpressions.Literal literal
                && literal.value() instanceof Double number
                        ? new PrimaryExpressions.Literal(-number)
                        : new UnaryOperations.UnaryMinus(operand);
    }

    private Expression binary(TokenKind operator, Expression left, Expression right) {
        return switch (operator) {
            case OR -> new LogicalOperations.ShortCircuit(left, right, true);
            case AND -> new LogicalOperations.ShortCircuit(left, right, false);
            case EQUAL -> new LogicalOperations.Equality(left, right, true);
            case NOT_EQUAL -> new LogicalOperations.Equality(left, right, false);
            case LESS -> new LogicalOperations.OrderComparison(left, right, false, false);
            case LESS_OR_EQUAL -> new LogicalOperations.OrderComparison(left, right, false, true);
            case GREATER -> new LogicalOperations.OrderComparison(left, right, true, false);
            case GREATER_OR_EQUAL -> new LogicalOperations.OrderComparison(left, right, true, true);
            case CONCAT -> concatenation(left, right);
            case PLUS -> new ArithmeticOperation(Metamethod.ADD, left, right);
            case MINUS -> new ArithmeticOperation(Metamethod.SUB, left, right);
            case STAR -> new ArithmeticOperation(Metamethod.MUL, left, right);
            case SLASH -> new ArithmeticOperation(Metamethod.DIV, left, right);
            case PERCENT -> new ArithmeticOperation(Metamethod.MOD, left, right);
            case CARET -> new ArithmeticOperation(Metamethod.POW, left, right);
            default -> throw new IllegalArgumentException("Not a binary operator: " + operator);
        };
    }

    private Expression concatenation(Expression left, Expression right) {
        var concatenation = Concatenation.of(left, right);
        state.chargeSteps(concatenation.operandCount());
        return concatenation;
    }

    private Expression term() {
        return switch (lexer.kind()) {
            case NUMBER, STRING, NIL -> literal(lexer.value());
            case TRUE -> literal(true);
            case FALSE -> literal(false);
            case ELLIPSIS -> varargs();
            case OPEN_BRACE -> tableConstructor();
            case FUNCTION -> {
                lexer.advance();
                yield parser.functionBody(false, lexer.line());
            }
            default -> suffixed();
        };
    }

    private Expression literal(@Nullable Object value) {
        lexer.advance();
        return new PrimaryExpressions.Literal(value);
    }

    private Expression varargs() {
        if (parser.scope().extraArguments == FunctionCode.ExtraArguments.DROPPED) {
            throw lexer.error("cannot use '...' outside a vararg function");
        }
        parser.scope().extraArguments = FunctionCode.ExtraArguments.VARARGS;
        lexer.advance();
        return new PrimaryExpressions.Varargs();
    }

    /// Parses a name or `(...)` with all fields and calls after it.
    Expression suffixed() {
        boolean inParentheses = lexer.kind() == TokenKind.OPEN_PARENTHESIS;
        Expression expression = prefix();
        var chain = new ChainBuilder();
        while (atSuffix()) {
            inParentheses = false;
            expression = suffix(chain, expression);
        }
        endedInParentheses = inParentheses;
        return expression;
    }

    private boolean atSuffix() {
        return switch (lexer.kind()) {
            case DOT, OPEN_BRACKET, COLON, OPEN_PARENTHESIS, STRING, OPEN_BRACE -> true;
            default -> false;
        };
    }

    private Expression prefix() {
        if (lexer.kind() == TokenKind.NAME) {
            return parser.scope().resolve(lexer.expectName());
        }
        int line = lexer.line();
        if (!lexer.accept(TokenKind.OPEN_PARENTHESIS)) {
            throw lexer.error("unexpected symbol");
        }
        Expression inner = operation(0);
        lexer.expectClosing(TokenKind.CLOSE_PARENTHESIS, TokenKind.OPEN_PARENTHESIS, line);
        return single(settle(inner));
    }

    /// The last suffix stays outside the chain, because it decides what the expression is.
    private Expression suffix(ChainBuilder chain, Expression before) {
        if (lexer.kind() == TokenKind.DOT || lexer.kind() == TokenKind.OPEN_BRACKET) {
            Expression table = chain.extend(settle(before));
            Expression key = lexer.accept(TokenKind.DOT)
                    ? new PrimaryExpressions.Literal(lexer.expectName())
                    : keyInBrackets();
            return new Variables.TableField(atSuffix() ? table : chain.finish(table), key);
        }
        LuaString method = lexer.accept(TokenKind.COLON) ? lexer.expectName() : null;
        Expression target = chain.extend(settle(before));
        int methodLine = lexer.lastLine();
        int line = lexer.line();
        var arguments = new ExpressionList(arguments());
        var call = new CallExpression(atSuffix() ? target : chain.finish(target), method,
                arguments, methodLine);
        call.setLine(line);
        return call;
    }

    private Expression keyInBrackets() {
        lexer.advance();
        Expression key = expression();
        lexer.expect(TokenKind.CLOSE_BRACKET);
        return key;
    }

    private List<Expression> arguments() {
        if (lexer.kind() == TokenKind.STRING || lexer.kind() == TokenKind.OPEN_BRACE) {
            return List.of(term());
        }
        if (lexer.kind() != TokenKind.OPEN_PARENTHESIS) {
            throw lexer.error("function arguments expected");
        }
        int line = lexer.line();
        if (line != lexer.lastLine()) {
            throw lexer.error("ambiguous syntax (function call x new statement)");
        }
        lexer.advance();
        if (lexer.accept(TokenKind.CLOSE_PARENTHESIS)) {
            return List.of();
        }
        List<Expression> arguments = unsettledList();
        lexer.expectClosing(TokenKind.CLOSE_PARENTHESIS, TokenKind.OPEN_PARENTHESIS, line);
        settle(arguments.getLast());
        return arguments;
    }

    private Expression tableConstructor() {
        int line = lexer.line();
        lexer.advance();
        List<TableConstructor.TableItem> items = new ArrayList<>();
        Expression lastValue = null;
        while (lexer.kind() != TokenKind.CLOSE_BRACE) {
            if (lastValue != null) {
                settle(lastValue);
            }
            Expression key = itemKey();
            lastValue = key == null ? operation(0) : expression();
            items.add(settle(new TableConstructor.TableItem(key, lastValue)));
            if (!lexer.accept(TokenKind.COMMA) && !lexer.accept(TokenKind.SEMICOLON)) {
                break;
            }
        }
        lexer.expectClosing(TokenKind.CLOSE_BRACE, TokenKind.OPEN_BRACE, line);
        if (lastValue != null) {
            settle(lastValue);
        }
        return new TableConstructor(items);
    }

    /// Parses `name =` or `[key] =`, or returns null.
    private @Nullable Expression itemKey() {
        Expression key;
        if (lexer.kind() == TokenKind.OPEN_BRACKET) {
            key = keyInBrackets();
        } else if (lexer.kind() == TokenKind.NAME && lexer.peek() == TokenKind.ASSIGN) {
            key = new PrimaryExpressions.Literal(lexer.expectName());
        } else {
            return null;
        }
        lexer.expect(TokenKind.ASSIGN);
        return key;
    }
}
