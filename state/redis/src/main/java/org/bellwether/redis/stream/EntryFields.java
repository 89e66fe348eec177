package org.bellwether.redis.stream;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.machine.tree.Work;

/// Encodes the fields and values of an entry: each has its length in front, in one byte or, from 128 bytes on, in four.
final class EntryFields {
    private EntryFields() {}

    static byte[] encode(List<byte[]> strings, Work work) {
        long length = 0;
        for (var string : strings) {
            work.addBytes(string.length);
            length += (string.length <= Byte.MAX_VALUE ? 1 : Integer.BYTES) + string.length;
        }
        var to = ByteBuffer.allocate(Math.toIntExact(length));
        for (var string : strings) {
            if (string.length <= Byte.MAX_VALUE) {
                to.put((byte) string.length);
            } else {
                to.putInt(string.length | Integer.MIN_VALUE);
            }
            to.put(string);
        }
        return to.array();
    }

    static List<byte[]> decode(byte[] encoded, Work work) {
        var strings = new ArrayList<byte[]>();
        var from = ByteBuffer.wrap(encoded);
        while (from.hasRemaining()) {
            work.add(1);
            boolean isShort = encoded[from.position()] >= 0;
            var string = new byte[isShort ? from.get() : from.getInt() & Integer.MAX_VALUE];
            from.get(string);
            strings.add(string);
        }
        return strings;
    }
}
