package org.bellwether.etcd.rpc;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// Keeps the responses of one call in order while one of them leaves in slices.
///
/// The channel copies all that it gets. So it gets one slice of a shared response per turn of the
/// loop, after the client has taken the slice before.
final class ResponseQueue {
    private static final int SLICE_BYTES = 32 * 1024;

    private final Rpc rpc;
    private final Queue<Runnable> waiting = new ArrayDeque<>(0);
    private boolean isSending;

    ResponseQueue(Rpc rpc) {
        this.rpc = rpc;
    }

    boolean isEmpty() {
        return !isSending;
    }

    /// Runs a task when the earlier slices have left, or the client has.
    void add(Runnable task) {
        if (isSending)
            waiting.add(task);
        else
            task.run();
    }

    void addInSlices(ByteString bytes) {
        add(() -> send(bytes, 0));
    }

    private void send(ByteString bytes, int from) {
        isSending = from < bytes.size() && rpc.isConnected();
        if (!isSending) return;
        int to = Math.min(from + SLICE_BYTES, bytes.size());
        var sent = rpc.sending(to - from).addListener(_ -> {
            var _ = rpc.loop().schedule(() -> {
                send(bytes, to);
                runWaiting();
            }, 0, TimeUnit.NANOSECONDS);
        });
        rpc.writeSlice(Unpooled.wrappedBuffer(bytes.substring(from, to).toByteArray()), sent);
    }

    private void runWaiting() {
        while (!isSending && !waiting.isEmpty())
            waiting.remove().run();
        if (rpc.isWritable()) rpc.resume();
    }
}
