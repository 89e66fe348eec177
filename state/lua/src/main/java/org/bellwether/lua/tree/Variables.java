package org.bellwether.lua.tree;

import static java.util.Objects.requireNonNull;

import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.jspecify.annotations.Nullable;

/// The expressions that can be assigned to.
public final class Variables {
    private Variables() {}

    /// The evaluated operands of `table[key]`.
    record TableSlot(@Nullable Object table, @Nullable Object key) {}

    /// A variable or a field of a table.
    public abstract static class Assignable extends Expression {
        Assignable(int ownWeight, TreeNode... children) {
            super(ownWeight, children);
        }

        /// Evaluates the operands, which a multiple assignment does before it evaluates any value.
        /// The frame holds them until the caller releases them.
        @Nullable
        TableSlot locate(LuaFrame frame) {
            return null;
        }

        abstract void store(LuaFrame frame, @Nullable TableSlot slot, @Nullable Object value);

        void assign(LuaFrame frame, Expression value) {
            store(frame, null, value.evaluate(frame));
        }
    }

    public static final class LocalVariable extends Assignable {
        private final int index;
        private final String name;

        public LocalVariable(int index, String name) {
            super(1);
            this.index = index;
            this.name = name;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            Object value = frame.slots[index];
            return value instanceof SharedVariable shared ? shared.value : value;
        }

        @Override
        void store(LuaFrame frame, @Nullable TableSlot slot, @Nullable Object value) {
            if (frame.slots[index] instanceof SharedVariable shared) {
                shared.value = value;
            } else {
                frame.slots[index] = value;
            }
        }

        @Override
        VariableName name() {
            return new VariableName("local", name);
        }
    }

    public static final class Upvalue extends Assignable {
        private final int index;
        private final String name;

        public Upvalue(int index, String name) {
            super(1);
            this.index = index;
            this.name = name;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            return frame.upvalues[index].value;
        }

        @Override
        void store(LuaFrame frame, @Nullable TableSlot slot, @Nullable Object value) {
            frame.upvalues[index].value = value;
        }

        @Override
        VariableName name() {
            return new VariableName("upvalue", name);
        }
    }

    public static final class GlobalVariable extends Assignable {
        private final LuaString name;

        public GlobalVariable(LuaString name) {
            super(2);
            this.name = name;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            LuaTable globals = frame.state.globals();
            Object value = globals.get(name);
            if (value != null) {
                return value;
            }
            frame.location = this;
            return Operators.index(frame.state, globals, name, null);
        }

        @Override
        void store(LuaFrame frame, @Nullable TableSlot slot, @Nullable Object value) {
            frame.location = this;
            Operators.assign(frame.state, new TableSlot(frame.state.globals(), name), value, null);
        }

        @Override
        VariableName name() {
            return new VariableName("global", name.toString());
        }
    }

    /// `table[key]` or `table.key`.
    public static final class TableField extends Assignable {
        private final Expression table;
        private final Expression key;

        public TableField(Expression table, Expression key) {
            super(2, table, key);
            this.table = table;
            this.key = key;
        }

        @Override
        @Nullable
        Object evaluate(LuaFrame frame) {
            Object object = table.evaluate(frame);
            var held = frame.hold(key.isPlain() ? null : object);
            Object index = key.evaluate(frame);
            frame.held = held;
            if (table.isReadAfter(key)) {
                object = table.evaluate(frame);
            }
            if (object instanceof LuaTable direct) {
                Object value = direct.get(index);
                if (value != null || direct.metatable() == null) {
                    return value;
                }
            }
            frame.location = this;
            return Operators.index(frame.state, object, index, table);
        }

        @Override
        TableSlot locate(LuaFrame frame) {
            Object object = table.evaluate(frame);
            frame.hold(object);
            Object index = key.evaluate(frame);
            frame.hold(index);
            return new TableSlot(object, index);
        }

        @Override
        void store(LuaFrame frame, @Nullable TableSlot slot, @Nullable Object value) {
            frame.location = this;
            Operators.assign(frame.state, requireNonNull(slot), value, table);
        }

        @Override
        void assign(LuaFrame frame, Expression source) {
            Object object = table.evaluate(frame);
            var held = frame.hold(object);
            Object index = key.evaluate(frame);
            frame.hold(index);
            Object value = source.evaluate(frame);
            frame.hold(value);
            if (table.isReadAfter(source) || table.isReadAfter(key)) {
                object = table.evaluate(frame);
            }
            if (key.isReadAfter(source)) {
                index = key.evaluate(frame);
            }
            if (object instanceof LuaTable direct && direct.metatable() == null
                    && !direct.isReadOnly() && LuaTable.keyProblem(index) == null) {
                direct.set(index, value);
            } else {
                store(frame, new TableSlot(object, index), value);
            }
            frame.held = held;
        }

        @Override
        VariableName name() {
            return new VariableName("field",
                    key instanceof PrimaryExpressions.Literal literal
                            && literal.value instanceof LuaString text
                                    ? text.textBeforeZero()
                                    : "?");
        }
    }
}
