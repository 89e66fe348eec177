package org.bellwether.log;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.bellwether.api.ClusterId;
import org.bellwether.api.NodeId;

/// The common layout of a ballot slot, a segment header and the start of the file `base`: magic,
/// version, length, the node's identity, the content, and a CRC32C of all that in the last four
/// bytes. It is the same in every version of the format, so an old program can tell a newer file
/// from a corrupt one.
final class FileHeader {
    static final int VERSION = 1;
    /// The maximum length in any version: one sector of any disk.
    static final int BYTES_MAX = 512;
    /// The position of the content.
    static final int BODY = 40;

    private static final int IDENTITY = 8;

    private FileHeader() {}

    /// Creates a header with the common fields and no content.
    static ByteBuffer start(int magic, int bytes, Identity identity) {
        return start(magic, VERSION, bytes, identity);
    }

    static ByteBuffer start(int magic, int version, int bytes, Identity identity) {
        var header = ByteBuffer.allocate(bytes);
        header.putInt(magic).putShort((short) version).putShort((short) bytes);
        put(header, identity);
        return header;
    }

    /// Adds the checksum and prepares the header for writing.
    static ByteBuffer seal(ByteBuffer header) {
        int end = header.capacity() - Integer.BYTES;
        header.putInt(end, crc(header, end));
        return header.clear();
    }

    /// The version of the header at the start of the buffer; 0 if there is no header, or a corrupt
    /// one.
    static int version(ByteBuffer from, int magic) {
        if (from.limit() < BODY || from.getInt(0) != magic) return 0;
        int bytes = from.getShort(6);
        if (bytes < BODY || bytes > from.limit()) return 0;
        int end = bytes - Integer.BYTES;
        return from.getInt(end) == crc(from, end) ? from.getShort(4) : 0;
    }

    static Identity identity(ByteBuffer header) {
        return new Identity(new NodeId(uuid(header, IDENTITY)),
                new ClusterId(uuid(header, IDENTITY + 16)));
    }

    static void put(ByteBuffer into, Identity identity) {
        put(into, identity.node().uuid());
        put(into, identity.cluster().uuid());
    }

    static void put(ByteBuffer into, UUID uuid) {
        into.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
    }

    static UUID uuid(ByteBuffer from, int at) {
        return new UUID(from.getLong(at), from.getLong(at + Long.BYTES));
    }

    private static int crc(ByteBuffer header, int bytes) {
        var crc = new CRC32C();
        crc.update(header.slice(0, bytes));
        return (int) crc.getValue();
    }
}
