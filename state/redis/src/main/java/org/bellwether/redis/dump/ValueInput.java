package org.bellwether.redis.dump;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.rdb.Packing;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;

/// The fields of a value in Redis's format, for a [ValueReader]. [FileValueInput] reads them
/// without limits of its own; [PayloadInput] counts the work of `RESTORE`.
abstract class ValueInput {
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

    /// Checks a condition on which the place of the next field does not depend.
    void check(boolean isValid) {
        RdbFormatException.require(isValid);
    }

    /// Whether a stream's entries count for more than its stored counters, as when Redis loads a file.
    boolean correctsCounters() {
        return false;
    }

    /// Returns the names of the fields in a template of hashes. Only a file has templates.
    ///
    /// @throws RdbFormatException if there is no such template
    List<byte[]> template(long id) {
        throw new RdbFormatException();
    }

    /// Reads a string, and passes on the elements that are packed into it.
    ///
    /// @param reader reads no fields, and may throw an [RdbFormatException]
    void readPacked(Packing packing, Consumer<List<byte[]>> reader) {
        var packed = fields.readString();
        var elements = new ArrayList<byte[]>();
        try {
            packing.read(packed, acceptsShortLengths(), element -> elements.add(unpacked(element)));
            reader.accept(elements);
        } catch (RdbFormatException inconsistent) {
            check(false);
        }
    }

    /// See [org.bellwether.redis.rdb.Listpack].
    boolean acceptsShortLengths() {
        return true;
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
