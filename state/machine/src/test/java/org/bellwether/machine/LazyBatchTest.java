package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.LazyList;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldReader;
import org.bellwether.machine.call.NoCalls;
import org.junit.jupiter.api.Test;

/// Tests the decoding of a batch with very many commands.
class LazyBatchTest {
    private final Command.Batch batch = new Command.Batch(IntStream
            .range(0, 70_000).<Command.Single>mapToObj(
                    i -> new Command.Put(Bytes.utf8("k" + i), Bytes.utf8("v")))
            .toList());
    private final byte[] encoded = CommandCodec.encode(batch);

    @Test
    void itStaysEncoded_andEqualsTheOriginal() {
        var decoded = (Command.Batch) CommandCodec.decode(encoded, NoCalls.TABLE);
        assertInstanceOf(LazyList.class, decoded.commands());
        assertEquals(batch, decoded);
        assertEquals(batch.hashCode(), decoded.hashCode());
        assertArrayEquals(encoded, CommandCodec.encode(decoded));
    }

    @Test
    void aMalformedLastCommandIsFoundAtOnce() {
        var truncated = Arrays.copyOf(encoded, encoded.length - 1);
        assertThrows(IllegalArgumentException.class,
                () -> CommandCodec.decode(truncated, NoCalls.TABLE));
    }

    @Test
    void aBufferCanBeReused() {
        var decoded = CommandCodec.decode(new FieldReader(ByteBuffer.wrap(encoded)), NoCalls.TABLE);
        Arrays.fill(encoded, (byte) 0);
        assertEquals(batch, decoded);
    }
}
