package org.bellwether.resp.pubsub;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.DatabaseSet;

/// A channel or a pattern with the [Audience] of its publisher or subscriber. Between nodes and in
/// the log, an audience is a prefix of the name, which needs cluster version 11.
public record AddressedName(Bytes name, Audience audience) {
    private static final Bytes MARK = Bytes.wrap(HexFormat.of().parseHex("ffff4257539c1ee8"));
    private static final int PREFIX_BYTES = MARK.length() + Short.BYTES + 1;

    /// Whether a client must not use this name, because [#decode] would misread it.
    static boolean isReserved(Bytes name) {
        return name.startsWith(MARK);
    }

    public Bytes encode() {
        if (audience.isAll()) return name;
        return Bytes.wrap(ByteBuffer.allocate(PREFIX_BYTES + name.length()).put(MARK.array())
                .putShort((short) audience.databases().bits())
                .put((byte) (audience.isShared() ? 1 : 0)).put(name.array()).array());
    }

    static AddressedName decode(Bytes encoded) {
        if (!isReserved(encoded) || encoded.length() < PREFIX_BYTES)
            return new AddressedName(encoded, Audience.ALL);
        var prefix = ByteBuffer.wrap(encoded.array()).position(MARK.length());
        return new AddressedName(
                Bytes.wrap(Arrays.copyOfRange(encoded.array(), PREFIX_BYTES, encoded.length())),
                new Audience(new DatabaseSet(Short.toUnsignedInt(prefix.getShort())),
                        prefix.get() != 0));
    }
}
