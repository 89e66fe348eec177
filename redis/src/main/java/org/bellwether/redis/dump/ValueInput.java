package org.bellwether.redis.dump;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.rdb.Packing;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;

/// The fields of a value in Redis's format, for a [ValueReader]. This class reads them without limits
/// of its own; [PayloadInput] counts the work of `RESTORE`.
class ValueInput {
    final RdbReader fields;
    final Work work;

    ValueInput(RdbReader fields, Work work) {
        this.fields = fields;
        this.work = work;
    }

    /// Reads a string that becomes a part of a collection.
    byte[] readElement() {
        return fields.readString();
    }

    /// Reads a string, and returns the elements that are packed into it.
    List<byte[]> readPacked(Packing packing) {
        var elements = new ArrayList<byte[]>();
        packing.read(fields.readString(), element -> elements.add(unpacked(element)));
        return elements;
    }

    byte[] unpacked(byte[] element) {
        return element;
    }

    /// Called before a pending entry of a stream is read.
    void onPending() {}

    /// Returns the number in a packed element.
    static long integer(byte[] element) {
        var number = Integers.parse(element);
        if (number == null) throw new RdbFormatException();
        return number;
    }
}
