package org.bellwether.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.UnaryOperator;

/// A [Disk.Lane] with [DirectIo].
///
/// @param explain translates a failure
record DirectLane(FileChannel channel, UnaryOperator<IOException> explain) implements Disk.Lane {
    /// A thread keeps its memory from one file to the next.
    private static final ThreadLocal<ByteBuffer> STAGE = ThreadLocal.withInitial(() -> ByteBuffer
            .allocateDirect(BYTES_MAX + Disk.BLOCK_BYTES).alignedSlice(Disk.BLOCK_BYTES));

    @Override
    public void write(ByteBuffer[] from, long at) throws IOException {
        var stage = STAGE.get().clear();
        for (var buffer : from)
            stage.put(buffer);
        stage.flip();
        try {
            while (stage.hasRemaining())
                channel.write(stage, at + stage.position());
        } catch (IOException failed) {
            throw explain.apply(failed);
        }
    }

    /// `O_DIRECT` alone leaves the bytes in the device's cache.
    @Override
    public void sync() throws IOException {
        try {
            channel.force(false);
        } catch (IOException failed) {
            throw explain.apply(failed);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
