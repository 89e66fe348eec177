package org.bellwether.frontend.loop;

import io.netty.channel.IoHandle;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.util.concurrent.ThreadAwareExecutor;

/// Netty's handler for epoll, made to keep a socket that waits for no event.
///
/// A socket waits for none once its peer has closed the sending side. Netty 4.2.21 then removes it
/// from epoll, but still treats it as registered. Every later wait fails with `ENOENT`, whether to
/// resume reading or to send the rest of a large reply.
///
/// So the empty set of events is replaced with the bare flag for edge triggering. The kernel
/// reports errors and hang-ups in any case. With that flag it reports them once, and the loop does
/// not spin.
final class ResumableEpollHandler extends ForwardingIoHandler {
    ResumableEpollHandler(ThreadAwareExecutor loop) {
        super(EpollIoHandler.newFactory().newHandler(loop));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new KeptRegistration(super.register(handle));
    }

    private record KeptRegistration(IoRegistration registration) implements IoRegistration {
        @Override
        public long submit(IoOps events) {
            return registration
                    .submit(EpollIoOps.NONE.equals(events) ? EpollIoOps.EPOLLET : events);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature.
        public <T> T attachment() {
            return registration.attachment();
        }

        @Override
        public boolean isValid() {
            return registration.isValid();
        }

        @Override
        public boolean cancel() {
            return registration.cancel();
        }
    }
}
