package org.bellwether.frontend.loop;

import io.netty.channel.IoHandler;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.util.concurrent.ThreadAwareExecutor;

/// Netty's handler for io_uring, made to wait for its last read before it frees that read's buffer.
///
/// The handler always has a read of an eventfd in flight, by which other threads wake the loop.
/// When the loop ends, Netty 4.2.21 asks the kernel to cancel the read, and frees the buffer
/// without waiting for the result. A worker thread of the kernel may still perform the read. It
/// then writes into the C library's list of free memory, which aborts the process.
///
/// If a wake-up is pending, Netty does wait for the read, and starts no other. So the loop wakes
/// itself just before it ends.
final class DrainingUringHandler extends ForwardingIoHandler {
    private final DisguisedLoop loop;

    private DrainingUringHandler(DisguisedLoop loop) {
        super(IoUringIoHandler.newFactory().newHandler(loop));
        this.loop = loop;
    }

    static IoHandler of(ThreadAwareExecutor loop) {
        return new DrainingUringHandler(new DisguisedLoop(loop));
    }

    @Override
    public void destroy() {
        loop.asAnotherThread(this::wakeup);
        super.destroy();
    }

    /// Netty ignores a wake-up that comes from the loop's own thread.
    private static final class DisguisedLoop implements ThreadAwareExecutor {
        private final ThreadAwareExecutor loop;
        /// Used only on the loop.
        private boolean isDisguised;

        DisguisedLoop(ThreadAwareExecutor loop) {
            this.loop = loop;
        }

        void asAnotherThread(Runnable action) {
            isDisguised = true;
            try {
                action.run();
            } finally {
                isDisguised = false;
            }
        }

        @Override
        public boolean isExecutorThread(Thread thread) {
            return loop.isExecutorThread(thread) && !isDisguised;
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(task);
        }
    }
}
