package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChunksTest {
    private static final int COUNT = 1_000;

    /// The budget counts them as free, so requests will take their memory.
    @Test
    void removedChunksFreeTheirMemory_andReturnEmpty() {
        var chunks = new Chunks(COUNT);
        for (int i = 0; i < COUNT; i++)
            chunks.writable(chunks.add(Chunks.BYTES))[0] = 1;

        IntStream.range(0, COUNT).forEach(chunks::remove);

        int keptBytes = IntStream.range(0, COUNT).map(number -> chunks.bytes(number).length).sum();
        assertTrue(keptBytes < 1 << 20, keptBytes + " bytes");
        for (int i = 0; i < COUNT; i++)
            assertArrayEquals(new byte[Chunks.BYTES], chunks.bytes(chunks.add(Chunks.BYTES)));
    }
}
