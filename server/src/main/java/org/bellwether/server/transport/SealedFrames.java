package org.bellwether.server.transport;

import java.nio.ByteBuffer;
import org.bellwether.api.Bytes;
import org.bellwether.fields.CommandCodec;
import org.bellwether.frontend.tls.SealingKey;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Message;
import org.bellwether.transport.BadFrameException;
import org.bellwether.transport.Frame;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;

/// Encrypts the frames that carry the security settings on a link without TLS.
///
/// A node needs these settings, which contain the CA's key, to begin TLS. So its first copy arrives
/// on a plain link: during `bell secure`, or when it returns or joins afterwards.
final class SealedFrames {
    /// Marks a sealed frame in the length field.
    static final int FLAG = 1 << 31;
    /// By how much a sealed frame is longer.
    static final int OVERHEAD_BYTES = PeerCodec.LENGTH_BYTES + SealingKey.OVERHEAD_BYTES;

    private SealedFrames() {}

    static boolean hasSecrets(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Consensus(Message.Append append) -> {
                for (var entry : append.entries()) {
                    if (hasSecrets(entry)) yield true;
                }
                yield false;
            }
            case PeerMessage.SnapshotBegin begin -> hasSecrets(begin.head().membership());
            case PeerMessage.Forward forward -> !forward.wantsReceipts()
                    && forward.commands().stream().anyMatch(CommandCodec::setsSecurity);
            default -> false;
        };
    }

    private static boolean hasSecrets(Entry entry) {
        return entry.kind() == Entry.Kind.MEMBERSHIP
                && Membership.decode(entry.payload()).security().version() > 0;
    }

    /// Returns the bytes to send, with their length field.
    ///
    /// @throws IllegalArgumentException if the key is invalid
    static byte[] seal(Frame frame, Bytes publicKey) {
        byte[] sealed = SealingKey.seal(frame.toBytes(), publicKey);
        return ByteBuffer.allocate(PeerCodec.LENGTH_BYTES + sealed.length)
                .putInt(FLAG | sealed.length).put(sealed).array();
    }

    /// @param frame with its length field
    static ByteBuffer open(ByteBuffer frame, SealingKey key) throws BadFrameException {
        byte[] sealed = new byte[frame.remaining() - PeerCodec.LENGTH_BYTES];
        frame.get(frame.position() + PeerCodec.LENGTH_BYTES, sealed);
        try {
            return ByteBuffer.wrap(key.open(sealed));
        } catch (IllegalArgumentException unfit) {
            throw new BadFrameException("a sealed frame cannot be read: " + unfit.getMessage());
        }
    }
}
