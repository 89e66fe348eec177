package org.bellwether.simulation.collections;

/// The length of the elements in [CollectionKeys].
public enum ElementSize {
    /// A few fill a block, and some are longer than a block.
    MIXED,
    /// Hundreds fit into one command.
    SHORT,
    /// Each takes a block, so a hundred make a tree of three levels.
    LONG;

    /// Returns the text of an element.
    String element(int name) {
        return "e".repeat(1 + padding(name)) + name;
    }

    /// Orders elements as their bytes are ordered.
    int compare(int name, int other) {
        int order = Integer.compare(padding(name), padding(other));
        return order != 0 ? order : Integer.toString(name).compareTo(Integer.toString(other));
    }

    int length(int name) {
        return 1 + padding(name) + Integer.toString(name).length();
    }

    private int padding(int name) {
        return switch (this) {
            case MIXED -> name % 29 == 0 ? 2_000 : name % 4 == 0 ? 0 : 450;
            case SHORT -> 0;
            case LONG -> 970;
        };
    }
}
