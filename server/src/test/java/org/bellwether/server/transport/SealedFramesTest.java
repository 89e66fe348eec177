package org.bellwether.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.SecurityRecord;
import org.bellwether.frontend.tls.SealingKey;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Position;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.transport.BadFrameException;
import org.bellwether.transport.Frame;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.SnapshotHead;
import org.junit.jupiter.api.Test;

class SealedFramesTest {
    private final SealingKey key = new SealingKey();
    private final Frame frame = PeerCodec.encode(TestNode.say(5));

    @Test
    void aSnapshotHasSecrets_ifItsMembershipHasSecuritySettings() {
        assertFalse(SealedFrames.hasSecrets(snapshotWith(SecurityRecord.NONE)));
        assertTrue(
                SealedFrames.hasSecrets(snapshotWith(SecurityRecord.NONE.next(Bytes.utf8("k")))));
    }

    private static PeerMessage snapshotWith(SecurityRecord security) {
        var membership = new Membership(TestNode.CLUSTER,
                List.of(TestNode.member(TestNode.id(1), new Address("127.0.0.1", 1))));
        var entry = Entry.of(new Position(1, 1), Entry.Kind.MEMBERSHIP,
                membership.withSecurity(security).encode());
        return new PeerMessage.SnapshotBegin(1, new SnapshotHead(1, entry, CommitMetadata.NONE), 0);
    }

    @Test
    void theLargestFrameArrivesSealed() {
        var channel = new EmbeddedChannel(new FrameDecoder(frame.bytes(), key));
        channel.writeInbound(Unpooled.wrappedBuffer(SealedFrames.seal(frame, key.publicKey())));
        assertEquals(TestNode.say(5), channel.readInbound());
        channel.finishAndReleaseAll();
    }

    @Test
    void anAlteredOrForeignFrameIsRefused() {
        byte[] sealed = SealedFrames.seal(frame, key.publicKey());
        assertRefused(SealedFrames.seal(frame, new SealingKey().publicKey()));
        assertRefused(Arrays.copyOf(sealed, 20));
        assertRefused(new byte[sealed.length]);
        for (int at : new int[]{PeerCodec.LENGTH_BYTES, sealed.length / 2, sealed.length - 1}) {
            byte[] altered = sealed.clone();
            altered[at] ^= 1;
            assertRefused(altered);
        }
    }

    private void assertRefused(byte[] sealed) {
        assertThrows(BadFrameException.class,
                () -> SealedFrames.open(ByteBuffer.wrap(sealed), key));
    }

    @Test
    void anInvalidPublicKeyIsRefused() {
        byte[] smallOrder = key.publicKey().toArray();
        Arrays.fill(smallOrder, smallOrder.length - 32, smallOrder.length, (byte) 0);
        for (var invalid : List.of(Bytes.wrap(smallOrder), Bytes.utf8("no key")))
            assertThrows(IllegalArgumentException.class, () -> SealedFrames.seal(frame, invalid));
    }
}
