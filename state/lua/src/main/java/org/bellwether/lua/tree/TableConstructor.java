package org.bellwether.lua.tree;

import java.util.List;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// `{1, 2, name = value, [key] = value}`
public final class TableConstructor extends Expression {
    /// Lua stores the items without a key in batches, after the keyed items between them.
    private static final int BATCH_SIZE = 50;

    private final TableItem[] items;
    private final int listSize;
    private final int keyedCount;
    private final boolean endsWithMany;

    /// One item, with or without a key.
    public static final class TableItem extends TreeNode {
        private final @Nullable Expression key;
        private final Expression value;

        public TableItem(@Nullable Expression key, Expression value) {
            super(2, key == null ? new TreeNode[]{value} : new TreeNode[]{key, value});
            this.key = key;
            this.value = value;
        }
    }

    public TableConstructor(List<TableItem> items) {
        super(2, join(items));
        this.items = items.toArray(new TableItem[0]);
        this.keyedCount = (int) items.stream().filter(item -> item.key != null).count();
        this.endsWithMany = !items.isEmpty() && items.getLast().key == null
                && items.getLast().value.hasManyValues();
        this.listSize = items.size() - keyedCount - (endsWithMany ? 1 : 0);
    }

    /// Lua keeps four significant bits of a size, rounded up. The size decides the table's layout.
    private static int roundUp(int size) {
        int shift = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(size) - 4);
        return (size + (1 << shift) - 1) >> shift << shift;
    }

    @Override
    int ownStackBytes() {
        return 3 * NODE_STACK_BYTES;
    }

    @Override
    Object evaluate(LuaFrame frame) {
        LuaTable table = frame.state.newTable(roundUp(listSize), roundUp(keyedCount));
        @Nullable
        Object[] list = listSize == 0 ? LuaValues.NONE : new Object[listSize];
        var held = frame.hold(table);
        frame.hold(listSize == 0 ? null : list);
        int count = 0;
        int stored = 0;
        for (int i = 0; i < listSize + keyedCount; i++) {
            TableItem item = items[i];
            if (item.key == null) {
                list[count++] = item.value.evaluate(frame);
                if (count - stored == BATCH_SIZE) {
                    store(table, list, stored, count);
                    stored = count;
                }
            } else {
                Object key = item.key.evaluate(frame);
                var heldByTable = frame.hold(key);
                Object value = item.value.evaluate(frame);
                requireKey(frame, item, key);
                frame.hold(value);
                table.set(key, value);
                frame.held = heldByTable;
            }
        }
        if (endsWithMany) {
            append(frame.state, table, items[items.length - 1].value.evaluateAll(frame));
        }
        if (count > stored) {
            store(table, list, stored, count);
        }
        frame.held = held;
        return table;
    }

    private static void requireKey(LuaFrame frame, TableItem item, @Nullable Object key) {
        String problem = LuaTable.keyProblem(key);
        if (problem != null) {
            frame.location = item;
            throw frame.state.error(problem);
        }
    }

    private static void store(LuaTable table, @Nullable Object[] list, int start, int end) {
        table.reserve(end);
        for (int i = start; i < end; i++) {
            table.set(i + 1, list[i]);
        }
    }

    private void append(LuaState state, LuaTable table, @Nullable Object results) {
        @Nullable
        Object[] values = LuaValues.all(results);
        state.frame().hold(values);
        state.chargeSteps(2 + values.length / 8);
        table.reserve(listSize + values.length);
        for (int i = 0; i < values.length; i++) {
            table.set(listSize + i + 1, values[i]);
        }
    }
}
