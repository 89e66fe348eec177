package org.bellwether.server.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.NodeId;
import org.bellwether.transport.BadFrameException;

/// The first message of the node that dials.
///
/// @param from          the dialing node
/// @param expectedNode  the node that it wants to reach
/// @param returnAddress where the dialing node accepts links. The other node needs it if its
///                      membership is too old to contain the dialing node: the two must exchange
///                      messages for it to catch up
record Hello(int protocol, int format, ClusterId cluster, NodeId from, NodeId expectedNode,
        Address returnAddress) {
    /// Version of the handshake and of the frames.
    static final int PROTOCOL = 1;
    /// Version of the messages within the frames.
    static final int FORMAT = 1;
    /// Stands in place of [#FORMAT] if the connection is to continue an open link.
    static final int RENEWAL = FORMAT | 0x8000;

    /// Magic and protocol version. Their position is the same in every version.
    static final int VERSION_BYTES = 10;
    /// Everything up to and including the length of the host name.
    static final int HEAD_BYTES = 63;
    private static final int CRC_BYTES = 4;

    private static final byte[] MAGIC = "BELLPEER".getBytes(US_ASCII);

    static byte[] magic() {
        return MAGIC.clone();
    }

    boolean isRenewal() {
        return format == RENEWAL;
    }

    byte[] encode() {
        byte[] host = returnAddress.host().getBytes(US_ASCII);
        int bytes = bytes(host.length);
        var out = ByteBuffer.allocate(bytes);
        out.put(MAGIC).putShort((short) protocol).putShort((short) format);
        put(out, cluster.uuid());
        put(out, from.uuid());
        put(out, expectedNode.uuid());
        out.putShort((short) returnAddress.port()).put((byte) host.length).put(host);
        return out.putInt(crc(out, bytes - CRC_BYTES)).array();
    }

    /// Returns the length of the whole message.
    static int bytes(int hostBytes) {
        return HEAD_BYTES + hostBytes + CRC_BYTES;
    }

    /// @throws BadFrameException if the bytes are corrupt
    static Hello decode(byte[] bytes) throws BadFrameException {
        var in = ByteBuffer.wrap(bytes);
        int crcAt = bytes.length - CRC_BYTES;
        if (in.getInt(crcAt) != crc(in, crcAt))
            throw new BadFrameException("a handshake with a wrong checksum");
        in.position(MAGIC.length);
        int protocol = Short.toUnsignedInt(in.getShort());
        int format = Short.toUnsignedInt(in.getShort());
        var cluster = new ClusterId(uuid(in));
        var from = new NodeId(uuid(in));
        var expected = new NodeId(uuid(in));
        int port = Short.toUnsignedInt(in.getShort());
        byte[] host = new byte[Byte.toUnsignedInt(in.get())];
        in.get(host);
        try {
            var back = new Address(new String(host, US_ASCII), port);
            return new Hello(protocol, format, cluster, from, expected, back);
        } catch (IllegalArgumentException invalid) {
            throw new BadFrameException("a handshake without a valid return address");
        }
    }

    static int crc(ByteBuffer bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes.slice(0, length));
        return (int) crc.getValue();
    }

    private static void put(ByteBuffer out, UUID uuid) {
        out.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
    }

    private static UUID uuid(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }
}
