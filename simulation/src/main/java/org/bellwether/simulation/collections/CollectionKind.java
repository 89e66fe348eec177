package org.bellwether.simulation.collections;

/// The types of collections.
public enum CollectionKind {
    HASH, LIST, SET, SORTED_SET, STREAM
}
