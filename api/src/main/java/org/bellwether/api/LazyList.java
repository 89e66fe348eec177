package org.bellwether.api;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/// An unmodifiable list that creates an element each time it is read. A request such as
/// [Command.Batch] keeps this list, whereas it copies any other. So a million keys can stay in a few
/// arrays, and the garbage collector does not pause the node to move an object for each.
///
/// @param <E> the type of the elements
public final class LazyList<E> extends AbstractList<E> implements RandomAccess {
    private final int size;
    private final IntFunction<? extends E> elementAt;
    private volatile long bytes = -1;

    private LazyList(int size, IntFunction<? extends E> elementAt) {
        this.size = size;
        this.elementAt = elementAt;
    }

    /// Returns a list of this size. Up to [Limits#RESP_ARGUMENTS_MAX] elements are created at once,
    /// because they are then faster to read.
    ///
    /// @param elementAt must always return equal elements for the same index, on any thread
    public static <E> List<E> of(int size, IntFunction<? extends E> elementAt) {
        if (size > Limits.RESP_ARGUMENTS_MAX) return new LazyList<>(size, elementAt);
        @SuppressWarnings("unchecked")
        var elements = (E[]) new Object[size];
        for (int i = 0; i < size; i++)
            elements[i] = elementAt.apply(i);
        return List.of(elements);
    }

    /// Returns a lazy list as it is, and an unmodifiable copy of any other list.
    static <E> List<E> keepOrCopy(List<E> list) {
        return list instanceof LazyList ? list : List.copyOf(list);
    }

    /// Returns the size of all elements. It is counted only once, because that creates each of them.
    long bytes(LongSupplier count) {
        if (bytes < 0) bytes = count.getAsLong();
        return bytes;
    }

    @Override
    public E get(int index) {
        return elementAt.apply(Objects.checkIndex(index, size));
    }

    @Override
    public int size() {
        return size;
    }
}
