package org.bellwether.lua.library;

import org.bellwether.lua.tree.Operators;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// `table.sort`: quicksort with the median of three as its pivot (Sedgewick). It is not stable, so
/// it compares and swaps in the same order as Lua 5.1, to give equal elements the same places.
final class TableSorter {
    private static final int LEVEL_STACK_BYTES = 500;

    private final LuaState state;
    private final LuaTable table;
    private final @Nullable LuaFunction order;

    private TableSorter(LuaState state, LuaTable table, @Nullable LuaFunction order) {
        this.state = state;
        this.table = table;
        this.order = order;
    }

    static Object sort(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        LuaFunction order = arguments.get(2) == null ? null : arguments.function(2);
        new TableSorter(arguments.state(), table, order).sortRange(1, table.length());
        return LuaValues.NONE;
    }

    private void sortRange(int first, int last) {
        state.useStack(LEVEL_STACK_BYTES);
        int low = first;
        int high = last;
        while (low < high) {
            swapIfLess(high, low);
            int middle = (low + high) >>> 1;
            if (high - low > 1 && !swapIfLess(middle, low)) {
                swapIfLess(high, middle);
            }
            if (high - low <= 2) {
                break;
            }
            // The smaller part is sorted by recursion, which bounds the depth.
            int pivot = partition(low, middle, high);
            if (pivot - low < high - pivot) {
                sortRange(low, pivot - 1);
                low = pivot + 1;
            } else {
                sortRange(pivot + 1, high);
                high = pivot - 1;
            }
        }
        state.releaseStack(LEVEL_STACK_BYTES);
    }

    /// Returns the final index of the pivot.
    private int partition(int low, int middle, int high) {
        Object pivot = table.get(middle);
        swap(middle, high - 1);
        int up = low;
        int down = high - 1;
        while (true) {
            while (isLess(table.get(++up), pivot)) {
                requireInRange(up <= high);
            }
            while (isLess(pivot, table.get(--down))) {
                requireInRange(down >= low);
            }
            if (down < up) {
                swap(high - 1, up);
                return up;
            }
            swap(up, down);
        }
    }

    private void requireInRange(boolean inRange) {
        if (!inRange) {
            throw state.error("invalid order function for sorting");
        }
    }

    private boolean swapIfLess(int left, int right) {
        boolean less = isLess(table.get(left), table.get(right));
        if (less) {
            swap(left, right);
        }
        return less;
    }

    private void swap(int left, int right) {
        Object value = table.get(left);
        table.set(left, table.get(right));
        table.set(right, value);
    }

    private boolean isLess(@Nullable Object left, @Nullable Object right) {
        state.chargeSteps(2);
        return order == null
                ? Operators.isLessFromJava(state, left, right)
                : LuaValues.isTrue(LuaValues.first(state.call(order, left, right)));
    }
}
