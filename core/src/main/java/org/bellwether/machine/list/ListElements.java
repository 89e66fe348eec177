package org.bellwether.machine.list;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.machine.call.StoredCollection;
import org.bellwether.machine.tree.Element;

/// Reads and builds whole lists. A list is a tree whose elements have empty keys.
public final class ListElements {
    private ListElements() {}

    /// Returns the elements from `from` to `to`, exclusive.
    public static List<byte[]> range(StoredCollection list, long from, long to) {
        var elements = new ArrayList<byte[]>();
        for (var cursor = list.tree().at(from); cursor.position() < to; cursor.next())
            elements.add(cursor.value());
        return elements;
    }

    /// Fills an empty list.
    public static void fill(StoredCollection list, List<byte[]> values) {
        var elements = new ArrayList<Element>(values.size());
        for (var value : values)
            elements.add(new Element(Element.NONE, value));
        list.tree().load(elements);
    }
}
