package org.bellwether.resp.collections;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.bellwether.redis.rdb.Listpack;
import org.bellwether.redis.rdb.RdbWriter;

/// Payloads for `RESTORE` in old or unusual encodings. In their texts each char is one byte.
final class PackedPayloads {
    private static final int FOOTER_BYTES = 10;

    private PackedPayloads() {}

    /// Returns a payload in each encoding that only older versions of Redis write.
    static List<String> old() {
        var numbers = ziplist("f1", "fd", "fe80", "c0ff7f", "f0000080", "d0ffffff7f",
                "e00000000000000080");
        var texts = ziplist("0161", "412c" + "62".repeat(300), "00",
                "8000004000" + "63".repeat(16_384));
        var pairs = ziplist("fe07", "042d696e66", "0162", "03312e35", "0161", "f3");
        var zipmap = hex("02" + "0161" + "0102780000" + "0162" + "fe2c01000000" + "79".repeat(300)
                + "ff");
        return List.of(payload("0a", numbers), payload("0e02", texts, numbers),
                payload("0c", pairs), payload("0d", pairs), payload("09", zipmap),
                payload("0303" + "0161fe" + "0162ff" + "016303312e35"),
                payload("1202" + "010161" + "02", listpack("b", "c")), stream(false));
    }

    /// Returns a stream as Redis 5 or 7.2 writes it. It has the entries 5-1 and 7-1, and a group
    /// whose consumer has read the first one.
    static String stream(boolean isNew) {
        var id = "0000000000000005" + "0000000000000001";
        var time = "e803000000000000";
        var pack = new Listpack();
        for (long item : new long[]{2, 0, 1, 8, 0, 2, 0, 0, 9, 4, 2, 2, 0, 10, 4})
            pack.add(item);
        var out = new RdbWriter();
        out.writeBytes(hex((isNew ? "15" : "0f") + "0110" + id));
        out.writeString(pack.toArray());
        out.writeBytes(hex("02" + "0701" + (isNew ? "0501" + "0000" + "02" : "")));
        out.writeBytes(hex("01" + "0167" + "0501" + (isNew ? "01" : "") + "01" + id + time + "03"));
        out.writeBytes(hex("01" + "0163" + time + (isNew ? time : "") + "01" + id));
        return new String(out.finish(isNew ? 11 : 9), ISO_8859_1);
    }

    /// @param items each in hexadecimal, without the length of the previous one
    static byte[] ziplist(String... items) {
        var out = ByteBuffer.allocate(20_000).order(ByteOrder.LITTLE_ENDIAN).position(10);
        int lastAt = out.position();
        for (var item : items) {
            int previous = out.position() - lastAt;
            lastAt = out.position();
            if (previous < 254) {
                out.put((byte) previous);
            } else {
                out.put((byte) 254).putInt(previous);
            }
            out.put(hex(item));
        }
        out.put((byte) 0xff);
        out.putInt(0, out.position()).putInt(4, lastAt).putShort(8, (short) items.length);
        return Arrays.copyOf(out.array(), out.position());
    }

    static byte[] listpack(String... items) {
        var packed = new Listpack();
        for (var item : items)
            packed.add(item.getBytes(ISO_8859_1));
        return packed.toArray();
    }

    /// @param start the first bytes in hexadecimal, which the strings follow
    static String payload(String start, byte[]... strings) {
        var out = new RdbWriter();
        out.writeBytes(hex(start));
        for (var string : strings)
            out.writeString(string);
        return new String(out.finish(RdbWriter.VERSION), ISO_8859_1);
    }

    /// Returns a payload without its version and checksum.
    static byte[] body(String payload) {
        return payload.substring(0, payload.length() - FOOTER_BYTES).getBytes(ISO_8859_1);
    }

    static String withFooter(byte[] body, int version) {
        var out = new RdbWriter();
        out.writeBytes(body);
        return new String(out.finish(version), ISO_8859_1);
    }

    static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
