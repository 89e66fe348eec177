package org.bellwether.machine.keyspace;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.machine.keyspace.TakenElements.Origin;
import org.bellwether.machine.tree.Element;

/// One value in the tree of the [KeptPops]; see `docs/formats.md`.
///
/// @param poppedMillis see [org.bellwether.storage.Stamp#elapsedMillis]
/// @param parts        at least one
record StoredPop(long poppedMillis, List<Part> parts) {
    /// Stands in the place of an element's length, and begins a further part.
    private static final int NEXT_PART = -1;
    private static final int HEADER_BYTES = 2 * Long.BYTES + 1;

    /// [TakenElements] whose queue is named by the serial number of its [QueueRow].
    record Part(long serial, Origin origin, List<byte[]> elements) {}

    byte[] encode() {
        int bytes = -Integer.BYTES;
        for (var part : parts) {
            bytes += Integer.BYTES + HEADER_BYTES;
            for (var element : part.elements)
                bytes += Integer.BYTES + element.length;
        }
        var out = ByteBuffer.allocate(bytes);
        for (var part : parts) {
            if (out.position() > 0) out.putInt(NEXT_PART);
            out.putLong(part.serial).putLong(poppedMillis)
                    .put((byte) Origin.CODES.indexOf(part.origin));
            for (var element : part.elements)
                out.putInt(element.length).put(element);
        }
        return out.array();
    }

    static long poppedMillisIn(byte[] value) {
        return ByteBuffer.wrap(value).getLong(Long.BYTES);
    }

    /// @param withLists false if empty arrays may stand for the elements of lists, which can be large
    static List<Part> partsIn(byte[] value, boolean withLists) {
        var parts = new ArrayList<Part>(1);
        for (var in = ByteBuffer.wrap(value); in.hasRemaining();) {
            long serial = in.getLong();
            in.getLong();
            var origin = Origin.CODES.get(in.get());
            parts.add(new Part(serial, origin,
                    readElements(in,
                            withLists || origin == Origin.SORTED_SET || origin == Origin.MOVED)));
        }
        return parts;
    }

    private static List<byte[]> readElements(ByteBuffer in, boolean copies) {
        var elements = new ArrayList<byte[]>(1);
        while (in.hasRemaining()) {
            int length = in.getInt();
            if (length == NEXT_PART) break;
            var element = copies ? new byte[length] : Element.NONE;
            in.get(element);
            in.position(in.position() + length - element.length);
            elements.add(element);
        }
        return elements;
    }
}
