package org.bellwether.machine.tree;

import java.util.List;

/// Is told of each change of a [Tree], with the arguments of the method of the same name. The same
/// calls on an equal tree give equal blocks.
public interface TreeListener {
    void put(Element element);

    void remove(byte[] key);

    void insert(long position, byte[] value);

    void set(long position, byte[] value);

    void removeRange(long from, long to);

    void load(List<Element> elements);
}
