package org.bellwether.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.transport.BadFrameException;
import org.jspecify.annotations.Nullable;

/// The answer to a [Hello]. Its layout is the same in every version, so that a node of another
/// version can read why it was refused.
///
/// @param refusal   why the link is refused; null if it is accepted
/// @param isRemoval whether the reason is that the dialing node was removed from the cluster
/// @param publicKey for [SealedFrames]. It stands in place of the reason, which earlier releases ignore
///                  in a welcome. Empty with TLS, and from those releases
record HandshakeReply(int protocol, @Nullable String refusal, boolean isRemoval, Bytes publicKey) {
    static final int HEAD_BYTES = 13;
    static final int REASON_BYTES_MAX = 512;
    /// The beginning of a refusal.
    static final String OTHER_CLUSTER = "cluster ";
    static final String NEEDS_TLS = "this cluster requires TLS";

    private static final int WELCOME = 0;
    private static final int REFUSED = 1;
    private static final int REMOVED = 2;
    private static final String REPLACED = "`bell recover` has replaced the cluster of the caller by cluster ";

    private HandshakeReply(int protocol, String refusal, boolean isRemoval) {
        this(protocol, refusal, isRemoval, Bytes.EMPTY);
    }

    static HandshakeReply welcome(Bytes publicKey) {
        return new HandshakeReply(Hello.PROTOCOL, null, false, publicKey);
    }

    static HandshakeReply refused(String reason) {
        return new HandshakeReply(Hello.PROTOCOL, reason, false);
    }

    static HandshakeReply removed() {
        return new HandshakeReply(Hello.PROTOCOL, "the caller was removed from the cluster", true);
    }

    /// Counts as a removal, which also stops the programs that know nothing of successors.
    static HandshakeReply replacedBy(ClusterId successor) {
        return new HandshakeReply(Hello.PROTOCOL, REPLACED + successor, true);
    }

    /// Returns the cluster that claims to have replaced that of the dialing node; null if the reply is another one.
    @Nullable
    ClusterId successor() {
        if (!isRemoval || refusal == null || !refusal.startsWith(REPLACED)) return null;
        try {
            return ClusterId.parse(refusal.substring(REPLACED.length()));
        } catch (IllegalArgumentException garbled) {
            return null;
        }
    }

    /// Whether the other side has refused because it is of another cluster, or may be.
    boolean isOfStranger() {
        return refusal != null && (refusal.startsWith(OTHER_CLUSTER) || refusal.equals(NEEDS_TLS));
    }

    byte[] encode() {
        byte[] reason = refusal == null ? publicKey.array() : refusal.getBytes(UTF_8);
        if (reason.length > REASON_BYTES_MAX) reason = Arrays.copyOf(reason, REASON_BYTES_MAX);
        var out = ByteBuffer.allocate(HEAD_BYTES + reason.length + 4);
        out.put(Hello.magic()).putShort((short) protocol);
        out.put((byte) (refusal == null ? WELCOME : isRemoval ? REMOVED : REFUSED))
                .putShort((short) reason.length);
        out.put(reason);
        return out.putInt(Hello.crc(out, HEAD_BYTES + reason.length)).array();
    }

    /// Returns the length of the whole reply, given its first [#HEAD_BYTES].
    static int bytes(byte[] head) throws BadFrameException {
        if (!Arrays.equals(head, 0, 8, Hello.magic(), 0, 8))
            throw new BadFrameException("the answer is not from a Bellwether node");
        int reasonBytes = Short.toUnsignedInt(ByteBuffer.wrap(head).getShort(HEAD_BYTES - 2));
        if (reasonBytes > REASON_BYTES_MAX)
            throw new BadFrameException(
                    "a handshake reply with a reason of " + reasonBytes + " bytes");
        return HEAD_BYTES + reasonBytes + 4;
    }

    static HandshakeReply decode(byte[] bytes) throws BadFrameException {
        var in = ByteBuffer.wrap(bytes);
        int reasonBytes = bytes.length - HEAD_BYTES - 4;
        if (in.getInt(bytes.length - 4) != Hello.crc(in, bytes.length - 4))
            throw new BadFrameException("a handshake reply with a wrong checksum");
        int protocol = Short.toUnsignedInt(in.getShort(8));
        return switch (in.get(10)) {
            case WELCOME -> new HandshakeReply(protocol, null, false,
                    Bytes.wrap(Arrays.copyOfRange(bytes, HEAD_BYTES, HEAD_BYTES + reasonBytes)));
            case REFUSED -> new HandshakeReply(protocol, reason(bytes, reasonBytes), false);
            case REMOVED -> new HandshakeReply(protocol, reason(bytes, reasonBytes), true);
            default -> throw new BadFrameException("a handshake reply of an unknown kind");
        };
    }

    private static String reason(byte[] bytes, int reasonBytes) {
        return new String(bytes, HEAD_BYTES, reasonBytes, UTF_8);
    }
}
