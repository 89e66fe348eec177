package org.bellwether.redis.list;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.StoredCollection;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.command.Invocation;

/// Reads and builds whole lists. A list is a tree whose elements have empty keys.
public final class ListElements {
    private ListElements() {}

    /// Returns the elements from `from` to `to`, exclusive.
    public static List<byte[]> range(StoredCollection list, long from, long to, Work work) {
        var elements = new ArrayList<byte[]>();
        for (var cursor = list.tree().at(from); cursor.position() < to; cursor.next())
            elements.add(work.held(cursor.value()));
        return elements;
    }

    /// Replaces whatever a key holds with these elements. The caller announces the change.
    public static void store(Invocation call, Bytes key, List<byte[]> values) {
        call.work().add(values.size());
        call.work().hold(values.size(), 0);
        var elements = new ArrayList<Element>(values.size());
        for (var value : values)
            elements.add(new Element(Element.NONE, value));
        call.keys().replace(key, ValueType.LIST).tree().load(elements);
    }
}
