package org.bellwether.server.rules;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.fields.CommandCodec;
import org.bellwether.redis.RedisCommands;
import org.bellwether.transport.BadFrameException;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;

/// Collects named encodings for a [Recording], and checks that the program reads them back.
final class EncodingSamples {
    private final List<Recording.Entry> samples = new ArrayList<>();

    List<Recording.Entry> entries() {
        return samples;
    }

    void add(String name, Command command) {
        var bytes = CommandCodec.encode(command);
        assertArrayEquals(bytes, CommandCodec.encode(CommandCodec.decode(bytes, RedisCommands.ALL)),
                name);
        add(name, bytes);
    }

    void add(String name, PeerMessage message) throws BadFrameException {
        var bytes = PeerCodec.encode(message).toBytes();
        assertArrayEquals(bytes,
                PeerCodec.encode(PeerCodec.decode(ByteBuffer.wrap(bytes))).toBytes(), name);
        add(name, bytes);
    }

    void add(String name, byte[] bytes) {
        samples.add(new Recording.Entry(name, bytes, ""));
    }
}
