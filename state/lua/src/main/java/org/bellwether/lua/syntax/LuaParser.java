package org.bellwether.lua.syntax;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.lua.tree.Assignments;
import org.bellwether.lua.tree.CallExpression;
import org.bellwether.lua.tree.ControlFlow;
import org.bellwether.lua.tree.Expression;
import org.bellwether.lua.tree.ExpressionList;
import org.bellwether.lua.tree.FunctionCode;
import org.bellwether.lua.tree.Loops;
import org.bellwether.lua.tree.PrimaryExpressions;
import org.bellwether.lua.tree.Statement;
import org.bellwether.lua.tree.StatementBlock;
import org.bellwether.lua.tree.Variables;
import org.bellwether.lua.value.ChunkName;
import org.bellwether.lua.value.LuaState;

/// Parses the statements and functions of Lua 5.1 by recursive descent. It reads the tokens in the
/// same order as Lua does, so that errors have the same text and line.
public final class LuaParser {
    private static final int LEVELS_MAX = 200;
    private static final int LEVEL_STACK_BYTES = 1800;
    private static final int FUNCTION_STEPS = 30;
    /// Lua keeps the state of a `for` loop in three variables, which count toward its limit.
    private static final int HIDDEN_LOOP_VARIABLES = 3;

    private final LuaLexer lexer;
    private final ChunkName chunk;
    private final LuaState state;
    private final ExpressionParser expressions;
    private FunctionScope scope;
    private int levels;

    private LuaParser(byte[] source, ChunkName chunk, LuaState state) {
        this.lexer = new LuaLexer(source, chunk, state);
        this.chunk = chunk;
        this.state = state;
        this.scope = new FunctionScope(null, lexer, state, 0);
        this.expressions = new ExpressionParser(this, lexer, state);
    }

    /// Compiles a chunk, and charges the state for it.
    ///
    /// @throws LuaError for a syntax error
    public static FunctionCode parse(byte[] source, ChunkName chunk, LuaState state) {
        return new LuaParser(source, chunk, state).mainFunction();
    }

    private FunctionCode mainFunction() {
        scope.extraArguments = FunctionCode.ExtraArguments.VARARGS;
        lexer.advance();
        StatementBlock body = statements();
        lexer.expect(TokenKind.END_OF_TEXT);
        return new FunctionCode(chunk, scope.layout(), body, state);
    }

    FunctionScope scope() {
        return scope;
    }

    void enterLevel() {
        if (++levels > LEVELS_MAX) {
            throw lexer.errorWithoutToken("chunk has too many syntax levels");
        }
        state.useStack(LEVEL_STACK_BYTES);
    }

    void leaveLevel() {
        levels--;
        state.releaseStack(LEVEL_STACK_BYTES);
    }

    private StatementBlock block() {
        int firstSlot = scope.localCount();
        StatementBlock block = statements();
        scope.dropLocalsFrom(firstSlot);
        return block;
    }

    private StatementBlock statements() {
        enterLevel();
        List<Statement> statements = new ArrayList<>();
        boolean isLast = false;
        while (!isLast && !lexer.kind().endsBlock()) {
            isLast = lexer.kind() == TokenKind.RETURN || lexer.kind() == TokenKind.BREAK;
            statements.add(statement());
            lexer.accept(TokenKind.SEMICOLON);
        }
        leaveLevel();
        return new StatementBlock(statements);
    }

    private Statement statement() {
        int line = lexer.line();
        return switch (lexer.kind()) {
            case IF -> ifStatement(line);
            case WHILE -> whileLoop(line);
            case DO -> doBlock(line);
            case FOR -> forLoop(line);
            case REPEAT -> repeatLoop(line);
            case FUNCTION -> functionStatement(line);
            case LOCAL -> localStatement();
            case RETURN -> returnStatement();
            case BREAK -> breakStatement();
            default -> callOrAssignment();
        };
    }

    private Statement ifStatement(int line) {
        List<Expression> conditions = new ArrayList<>();
        List<StatementBlock> branches = new ArrayList<>();
        do {
            lexer.advance();
            conditions.add(expressions.expression());
            lexer.expect(TokenKind.THEN);
            branches.add(block());
        } while (lexer.kind() == TokenKind.ELSEIF);
        if (lexer.accept(TokenKind.ELSE)) {
            branches.add(block());
        }
        lexer.expectClosing(TokenKind.END, TokenKind.IF, line);
        return new ControlFlow.IfStatement(conditions, branches);
    }

    private Statement doBlock(int line) {
        lexer.advance();
        StatementBlock body = block();
        lexer.expectClosing(TokenKind.END, TokenKind.DO, line);
        return body;
    }

    private StatementBlock loopBody() {
        scope.loopDepth++;
        StatementBlock body = block();
        scope.loopDepth--;
        return body;
    }

    private Statement whileLoop(int line) {
        lexer.advance();
        Expression condition = expressions.expression();
        lexer.expect(TokenKind.DO);
        StatementBlock body = loopBody();
        lexer.expectClosing(TokenKind.END, TokenKind.WHILE, line);
        return new Loops.WhileLoop(condition, body);
    }

    private Statement repeatLoop(int line) {
        lexer.advance();
        int firstSlot = scope.localCount();
        scope.loopDepth++;
        StatementBlock body = statements();
        scope.loopDepth--;
        lexer.expectClosing(TokenKind.UNTIL, TokenKind.REPEAT, line);
        Expression condition = expressions.expression();
        scope.dropLocalsFrom(firstSlot);
        return new Loops.RepeatLoop(body, condition);
    }

    private Statement forLoop(int line) {
        lexer.advance();
        int firstSlot = scope.localCount();
        String name = lexer.expectName().toString();
        TokenKind next = lexer.kind();
        if (next != TokenKind.ASSIGN && next != TokenKind.COMMA && next != TokenKind.IN) {
            throw lexer.error("'=' or 'in' expected");
        }
        for (int i = 0; i < HIDDEN_LOOP_VARIABLES; i++) {
            scope.declare("");
        }
        int slot = scope.declare(name);
        Statement loop = next == TokenKind.ASSIGN ? numericFor(slot) : genericFor(slot);
        scope.dropLocalsFrom(firstSlot);
        lexer.expectClosing(TokenKind.END, TokenKind.FOR, line);
        return loop;
    }

    private Statement numericFor(int slot) {
        lexer.advance();
        Expression first = expressions.expression();
        lexer.expect(TokenKind.COMMA);
        Expression limit = expressions.expression();
        Expression step = lexer.accept(TokenKind.COMMA)
                ? ExpressionParser.single(expressions.expression())
                : new PrimaryExpressions.Literal(1.0);
        lexer.expect(TokenKind.DO);
        int line = lexer.lastLine();
        scope.reveal();
        var loop = new Loops.NumericFor(slot, new ExpressionList(List.of(first, limit, step)),
                loopBody());
        loop.setLine(line);
        return loop;
    }

    private Statement genericFor(int firstSlot) {
        while (lexer.accept(TokenKind.COMMA)) {
            scope.declare(lexer.expectName().toString());
        }
        int count = scope.localCount() - firstSlot;
        lexer.expect(TokenKind.IN);
        int line = lexer.line();
        var start = new ExpressionList(expressions.list());
        lexer.expect(TokenKind.DO);
        scope.reveal();
        var loop = new Loops.GenericFor(firstSlot, count, start, loopBody());
        loop.setLine(line);
        return loop;
    }

    private Statement functionStatement(int line) {
        lexer.advance();
        Variables.Assignable target = scope.resolve(lexer.expectName());
        var chain = new ChainBuilder();
        boolean isMethod = false;
        while (!isMethod && (lexer.kind() == TokenKind.DOT || lexer.kind() == TokenKind.COLON)) {
            isMethod = lexer.kind() == TokenKind.COLON;
            Expression table = chain.extend(expressions.settle(target));
            lexer.advance();
            var name = new PrimaryExpressions.Literal(lexer.expectName());
            boolean continues = !isMethod
                    && (lexer.kind() == TokenKind.DOT || lexer.kind() == TokenKind.COLON);
            target = new Variables.TableField(continues ? table : chain.finish(table), name);
        }
        target.setLine(line);
        return new Assignments.SingleAssignment(target, functionBody(isMethod, line));
    }

    /// Parses a function from its parameters on.
    Expression functionBody(boolean isMethod, int line) {
        state.chargeSteps(FUNCTION_STEPS);
        FunctionScope outer = scope;
        var inner = new FunctionScope(outer, lexer, state, line);
        scope = inner;
        lexer.expect(TokenKind.OPEN_PARENTHESIS);
        if (isMethod) {
            inner.declare("self");
        }
        parameters();
        lexer.expect(TokenKind.CLOSE_PARENTHESIS);
        StatementBlock body = statements();
        lexer.expectClosing(TokenKind.END, TokenKind.FUNCTION, line);
        scope = outer;
        return new PrimaryExpressions.FunctionLiteral(
                new FunctionCode(chunk, inner.layout(), body, state),
                inner.captures());
    }

    private void parameters() {
        boolean hasEllipsis = false;
        if (lexer.kind() != TokenKind.CLOSE_PARENTHESIS) {
            do {
                if (lexer.kind() == TokenKind.NAME) {
                    scope.declare(lexer.expectName().toString());
                } else if (lexer.accept(TokenKind.ELLIPSIS)) {
                    hasEllipsis = true;
                } else {
                    throw lexer.error("<name> or '...' expected");
                }
            } while (!hasEllipsis && lexer.accept(TokenKind.COMMA));
        }
        scope.parameterCount = scope.localCount();
        if (hasEllipsis) {
            scope.declare("arg");
            scope.extraArguments = FunctionCode.ExtraArguments.ARG_TABLE;
        }
        scope.reveal();
    }

    private Statement localStatement() {
        lexer.advance();
        if (lexer.accept(TokenKind.FUNCTION)) {
            return localFunction();
        }
        int firstSlot = scope.localCount();
        do {
            scope.declare(lexer.expectName().toString());
        } while (lexer.accept(TokenKind.COMMA));
        List<Expression> values = lexer.accept(TokenKind.ASSIGN) ? expressions.list() : List.of();
        scope.reveal();
        return new Assignments.LocalDeclaration(firstSlot, scope.localCount() - firstSlot,
                new ExpressionList(values));
    }

    private Statement localFunction() {
        String name = lexer.expectName().toString();
        int slot = scope.declare(name);
        scope.reveal();
        return new StatementBlock(List.of(
                new Assignments.LocalDeclaration(slot, 1, new ExpressionList(List.of())),
                new Assignments.SingleAssignment(new Variables.LocalVariable(slot, name),
                        functionBody(false, lexer.line()))));
    }

    private Statement returnStatement() {
        lexer.advance();
        List<Expression> values = lexer.kind().endsBlock() || lexer.kind() == TokenKind.SEMICOLON
                ? List.of()
                : expressions.list();
        return values.size() == 1 && values.getFirst() instanceof CallExpression call
                ? new ControlFlow.TailCall(call)
                : new ControlFlow.ReturnStatement(new ExpressionList(values));
    }

    private Statement breakStatement() {
        lexer.advance();
        if (scope.loopDepth == 0) {
            throw lexer.error("no loop to break");
        }
        return new ControlFlow.BreakStatement();
    }

    private Statement callOrAssignment() {
        Expression first = expressions.suffixed();
        if (first instanceof CallExpression call) {
            return new ControlFlow.CallStatement(call);
        }
        List<Variables.Assignable> targets = new ArrayList<>();
        targets.add(assignable(first));
        while (lexer.accept(TokenKind.COMMA)) {
            Expression next = expressions.suffixed();
            if (targets.size() > LEVELS_MAX - levels) {
                throw scope.limitError(LEVELS_MAX - levels, "variables in assignment");
            }
            targets.add(assignable(next));
        }
        lexer.expect(TokenKind.ASSIGN);
        List<Expression> values = expressions.list();
        targets.forEach(target -> target.setLine(lexer.lastLine()));
        return targets.size() == 1 && values.size() == 1
                ? new Assignments.SingleAssignment(targets.getFirst(), values.getFirst())
                : new Assignments.MultipleAssignment(targets, new ExpressionList(values));
    }

    private Variables.Assignable assignable(Expression expression) {
        if (expression instanceof Variables.Assignable target
                && !expressions.endedInParentheses()) {
            return target;
        }
        throw lexer.error("syntax error");
    }
}
