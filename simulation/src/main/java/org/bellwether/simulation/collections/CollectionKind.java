package org.bellwether.simulation.collections;

/// The types of values that are trees.
public enum CollectionKind {
    HASH, LIST, SET, SORTED_SET, STREAM,
    /// A sequence of elements, each in a line. Above the limit for one value it is uploaded and stored in pieces.
    STRING
}
