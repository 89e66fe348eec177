package org.bellwether.machine.tree;

import java.util.Arrays;
import java.util.Comparator;

/// An element of a [Tree]. The arrays must not be changed.
public record Element(byte[] key, byte[] value) {
    /// For a key or a value that is not needed.
    @SuppressWarnings("MutablePublicArray")
    public static final byte[] NONE = {};

    /// Orders elements as a tree does.
    public static final Comparator<Element> BY_KEY = (one, other) -> Arrays
            .compareUnsigned(one.key, other.key);
}
