package org.bellwether.lua.value;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A Lua table. All methods are raw: they ignore the metatable. They charge their work to the
/// current run of the engine that made the table, so each can throw a [LuaLimitException].
///
/// Scripts observe the layout of a table: in the order of `pairs`, in the fields of encoded JSON,
/// and in the length of an array with holes. The layout is therefore that of Lua 5.1 ("The
/// Implementation of Lua 5.0", section 4): an array part that is more than half full, and a
/// chained scatter table with Brent's variation. A script can make all keys collide, so every
/// link of a chain costs a step.
public final class LuaTable extends LuaObject {
    public static final String READ_ONLY_MESSAGE = "Attempt to modify a readonly table";

    private static final int TABLE_BYTES = 96;
    /// Includes a boxed number, which is not counted when it is stored.
    private static final int ELEMENT_BYTES = 28;
    private static final int SLOT_BYTES = 60;
    private static final int ARRAY_BITS_MAX = 26;
    private static final int[] NO_LINKS = {};

    private final LuaState state;
    private @Nullable Object[] array = LuaValues.NONE;
    private @Nullable Object[] keys = LuaValues.NONE;
    private @Nullable Object[] values = LuaValues.NONE;
    /// For each slot the next slot of its chain plus one, or zero.
    private int[] links = NO_LINKS;
    /// All slots from this one on have a key.
    private int freeLimit;
    private @Nullable LuaTable metatable;
    private boolean readOnly;

    LuaTable(LuaState state, int arraySize, int hashSize) {
        super(state.nextSerialNumber());
        this.state = state;
        state.chargeSteps(2);
        state.chargeMemory(TABLE_BYTES);
        if (arraySize > 0 || hashSize > 0) {
            resize(arraySize, hashSize);
        }
    }

    public @Nullable LuaTable metatable() {
        return metatable;
    }

    public void setMetatable(@Nullable LuaTable metatable) {
        requireWritable();
        this.metatable = metatable;
    }

    public boolean isReadOnly() {
        return readOnly;
    }

    /// Makes this table, its metatable and all tables among its values read-only for good.
    public void freeze() {
        if (readOnly) {
            return;
        }
        readOnly = true;
        if (metatable != null) {
            metatable.freeze();
        }
        for (int at = nextPosition(0); at > 0; at = nextPosition(at)) {
            if (valueAt(at) instanceof LuaTable table) {
                table.freeze();
            }
        }
    }

    public @Nullable Object get(int index) {
        if (index > 0 && index <= array.length) {
            return array[index - 1];
        }
        return keys.length == 0 ? null : valueIn(slotOf((double) index));
    }

    public @Nullable Object get(LuaString key) {
        return valueIn(slotOfString(key));
    }

    public @Nullable Object get(@Nullable Object key) {
        if (key instanceof LuaString text) {
            return get(text);
        }
        int index = indexOf(key);
        if (index > 0 && index <= array.length) {
            return array[index - 1];
        }
        return key == null ? null : valueIn(slotOf(key));
    }

    public void set(int index, @Nullable Object value) {
        if (index > 0 && index <= array.length && !readOnly) {
            array[index - 1] = value;
        } else {
            set(Double.valueOf(index), value);
        }
    }

    /// Sets a field by its name. For setting up; a hot path keeps the name as a [LuaString].
    public void setField(String name, @Nullable Object value) {
        set(LuaString.of(name), value);
    }

    /// Sets or, with nil, removes a value.
    ///
    /// @throws LuaError if the table is read-only, or the key is nil or NaN
    public void set(@Nullable Object key, @Nullable Object value) {
        requireWritable();
        String problem = keyProblem(key);
        if (problem != null) {
            throw state.errorWithoutPosition(problem);
        }
        put(requireNonNull(key), value);
    }

    /// Returns the message for a value that cannot be a key, or null.
    public static @Nullable String keyProblem(@Nullable Object key) {
        if (key == null) {
            return "table index is nil";
        }
        return key instanceof Double number && number.isNaN() ? "table index is NaN" : null;
    }

    /// Replaces the value of a key that has had one, even in a read-only table. For the engine.
    public void overwrite(LuaString key, @Nullable Object value) {
        int slot = slotOfString(key);
        if (slot < 0) {
            throw new IllegalArgumentException("The table has no slot for " + key);
        }
        values[slot] = value;
    }

    /// Returns what `#` returns: an index that has a value and is followed by nil, or zero.
    public int length() {
        int high = array.length;
        if (high > 0 && array[high - 1] == null) {
            return border(0, high);
        }
        if (keys.length == 0) {
            return high;
        }
        int low = high++;
        while (get(high) != null) {
            state.chargeSteps(2);
            low = high;
            if (high > Integer.MAX_VALUE / 2) {
                return firstBorder();
            }
            high *= 2;
        }
        return border(low, high);
    }

    private int border(int present, int absent) {
        int low = present;
        int high = absent;
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(high - low);
        state.chargeSteps(high > array.length ? bits : bits / 4);
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (get(middle) == null) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return low;
    }

    private int firstBorder() {
        int length = 0;
        while (get(length + 1) != null) {
            state.chargeSteps(1);
            length++;
        }
        return length;
    }

    /// Iterates in the order of `pairs`. Returns the position of the next entry, or 0 at the end:
    /// `for (int at = table.nextPosition(0); at > 0; at = table.nextPosition(at))`.
    public int nextPosition(int position) {
        int end = array.length + keys.length;
        int at = position + 1;
        while (at <= end && valueAt(at) == null) {
            at++;
        }
        state.chargeSteps(1 + (at - position) / 8);
        return at <= end ? at : 0;
    }

    public Object keyAt(int position) {
        return position <= array.length
                ? Double.valueOf(position)
                : requireNonNull(keys[position - array.length - 1]);
    }

    public @Nullable Object valueAt(int position) {
        return position <= array.length ? array[position - 1] : values[position - array.length - 1];
    }

    /// Returns the position of a key, even if its value has been removed; 0 for nil, else -1.
    public int positionOf(@Nullable Object key) {
        int index = indexOf(key);
        if (key == null || index > 0 && index <= array.length) {
            return index;
        }
        int slot = slotOf(key);
        return slot < 0 ? -1 : array.length + slot + 1;
    }

    /// Makes room for the indexes up to `size` in the array part.
    public void reserve(int size) {
        if (size > array.length) {
            resize(size, keys.length);
        }
    }

    @Override
    protected void addTo(MemoryCount count) {
        count.addBytes(
                TABLE_BYTES + (long) ELEMENT_BYTES * array.length
                        + (long) SLOT_BYTES * keys.length);
        count.addEach(array);
        count.addEach(keys);
        count.addEach(values);
        count.add(metatable);
    }

    private void requireWritable() {
        if (readOnly) {
            throw state.errorWithoutPosition(READ_ONLY_MESSAGE);
        }
    }

    private @Nullable Object valueIn(int slot) {
        return slot < 0 ? null : values[slot];
    }

    /// Returns the key as an integer, or 0.
    private static int indexOf(@Nullable Object key) {
        return key instanceof Double number && number.intValue() == number ? number.intValue() : 0;
    }

    private int slotOfString(LuaString key) {
        if (keys.length == 0) {
            return -1;
        }
        // The price does not depend on a cached hash, or equal runs would take different steps.
        int steps = key.length() / 8;
        if (steps > 1) {
            state.chargeSteps(steps);
        }
        int hash = key.hashCode();
        int slot = hash & (keys.length - 1);
        while (!(keys[slot] instanceof LuaString other && other.hashCode() == hash
                && other.equals(key))) {
            slot = links[slot] - 1;
            if (slot < 0) {
                break;
            }
            state.chargeSteps(1 + steps / 16);
        }
        return slot;
    }

    private int slotOf(Object key) {
        if (key instanceof LuaString text) {
            return slotOfString(text);
        }
        if (keys.length == 0) {
            return -1;
        }
        int slot = homeSlot(key);
        while (slot >= 0 && !state.rawEquals(key, keys[slot])) {
            state.chargeSteps(1);
            slot = links[slot] - 1;
        }
        return slot;
    }

    private int homeSlot(Object key) {
        int mask = keys.length - 1;
        if (key instanceof LuaString text) {
            return text.hashCode() & mask;
        }
        if (key instanceof Double number) {
            long bits = number == 0 ? 0 : Double.doubleToLongBits(number);
            return Integer.remainderUnsigned((int) bits + (int) (bits >>> 32), mask | 1);
        }
        if (key instanceof LuaObject object) {
            return Integer.remainderUnsigned(object.serialNumber, mask | 1);
        }
        return LuaValues.isTrue(key) ? 1 & mask : 0;
    }

    private void put(Object key, @Nullable Object value) {
        int index = indexOf(key);
        if (index > 0 && index <= array.length) {
            array[index - 1] = value;
            return;
        }
        int slot = slotOf(key);
        if (slot < 0) {
            slot = claimSlot(key);
        }
        if (slot < 0) {
            rehash(key);
            put(key, value);
        } else {
            values[slot] = value;
        }
    }

    /// Returns the slot that the new key has taken, or -1 if the table is full.
    private int claimSlot(Object key) {
        if (keys.length == 0) {
            return -1;
        }
        state.chargeSteps(2);
        int slot = homeSlot(key);
        if (values[slot] != null) {
            int free = takeFreeSlot();
            if (free < 0) {
                return -1;
            }
            int previous = homeSlot(requireNonNull(keys[slot]));
            if (previous == slot) {
                links[free] = links[slot];
                links[slot] = free + 1;
                slot = free;
            } else {
                // The occupant belongs to another chain, so it moves to the free slot.
                while (links[previous] != slot + 1) {
                    state.chargeSteps(1);
                    previous = links[previous] - 1;
                }
                links[previous] = free + 1;
                keys[free] = keys[slot];
                values[free] = values[slot];
                links[free] = links[slot];
                links[slot] = 0;
            }
        }
        keys[slot] = key;
        return slot;
    }

    private int takeFreeSlot() {
        while (freeLimit > 0) {
            if (keys[--freeLimit] == null) {
                return freeLimit;
            }
        }
        return -1;
    }

    /// Chooses the largest array part that is more than half full, counting the new key.
    private void rehash(Object newKey) {
        state.chargeSteps(6 + array.length / 4 + keys.length);
        int[] indexesByBits = new int[Integer.SIZE + 1];
        int total = 1;
        indexesByBits[bitsOf(indexOf(newKey))]++;
        for (int i = 0; i < array.length; i++) {
            if (array[i] != null) {
                indexesByBits[bitsOf(i + 1)]++;
                total++;
            }
        }
        for (int slot = 0; slot < keys.length; slot++) {
            if (values[slot] != null) {
                indexesByBits[bitsOf(indexOf(keys[slot]))]++;
                total++;
            }
        }
        int arraySize = 0;
        int inArray = 0;
        int indexes = 0;
        for (int bits = 0; bits <= ARRAY_BITS_MAX && (1 << bits) / 2 < total; bits++) {
            indexes += indexesByBits[bits];
            if (indexes > (1 << bits) / 2) {
                arraySize = 1 << bits;
                inArray = indexes;
            }
        }
        resize(arraySize, total - inArray);
    }

    /// Returns the binary logarithm, rounded up; more than any array has for other keys.
    private static int bitsOf(int index) {
        return index <= 0 ? Integer.SIZE : Integer.SIZE - Integer.numberOfLeadingZeros(index - 1);
    }

    private void resize(int arraySize, int hashSize) {
        @Nullable
        Object[] oldArray = array;
        @Nullable
        Object[] oldKeys = keys;
        @Nullable
        Object[] oldValues = values;
        // One charge for both parts: a count of the memory must not find the table half moved.
        chargeGrowth(arraySize, hashSize);
        if (arraySize != oldArray.length) {
            array = Arrays.copyOf(oldArray, arraySize);
        }
        if (hashSize > 0 || oldKeys.length > 0) {
            allocateSlots(hashSize);
        }
        for (int i = arraySize; i < oldArray.length; i++) {
            if (oldArray[i] != null) {
                put(Double.valueOf(i + 1), oldArray[i]);
            }
        }
        for (int slot = oldKeys.length - 1; slot >= 0; slot--) {
            if (oldValues[slot] != null) {
                put(requireNonNull(oldKeys[slot]), oldValues[slot]);
            }
        }
    }

    private void chargeGrowth(int arraySize, int hashSize) {
        state.chargeMemory((long) ELEMENT_BYTES * Math.max(0, arraySize - array.length)
                + (long) SLOT_BYTES * Math.max(0, slotsFor(hashSize) - keys.length));
    }

    private static int slotsFor(int keyCount) {
        return keyCount == 0 ? 0 : 1 << bitsOf(keyCount);
    }

    private void allocateSlots(int count) {
        int size = slotsFor(count);
        keys = new Object[size];
        values = new Object[size];
        links = new int[size];
        freeLimit = size;
    }
}
