package org.bellwether.simulation.sockets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.bellwether.resp.connection.TcpReplySocket;
import org.bellwether.simulation.sockets.TcpStream.End;

/// The node's end of a client's connection. Only the system calls are simulated, so Netty's own
/// code buffers the writes, applies back-pressure, and orders the events.
public final class SimulatedSocket extends AbstractChannel implements DuplexChannel {

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final SocketAddress ADDRESS = new InetSocketAddress(
            InetAddress.getLoopbackAddress(), 6379);

    private final ChannelConfig config = new SocketOptions().setAllocator(new HeapBuffers());
    private final TcpStream input;
    private final TcpStream output;
    /// The bytes that had arrived at each write, by the bytes that were written up to its end.
    private final NavigableMap<Long, Long> arrivedAtWrite = new TreeMap<>();
    private long writtenBytes;
    private boolean isOpen = true;
    private boolean isInputShutdown;
    private boolean awaitsRoom;
    private boolean resetsAtClose;

    /// A process may die with unreleased buffers, which the garbage collector must free.
    private static final class HeapBuffers extends AbstractByteBufAllocator {
        @Override
        protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
            return new UnpooledHeapByteBuf(this, bytes, bytesMax);
        }

        @Override
        protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
            return newHeapBuffer(bytes, bytesMax);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }

    /// Answers `getsockopt` as Linux does.
    private final class SocketOptions extends DefaultChannelConfig {
        SocketOptions() {
            super(SimulatedSocket.this);
        }

        @Override
        @SuppressWarnings("unchecked") // Each option gets its own type.
        public <T> T getOption(ChannelOption<T> option) {
            if (option.equals(TcpReplySocket.TCP_INFO)) return (T) tcpInfo();
            if (option.equals(TcpReplySocket.SO_ERROR))
                return (T) Integer.valueOf(input.hasFinArrived() ? TcpReplySocket.EPIPE : 0);
            return super.getOption(option);
        }

        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            resetsAtClose |= option.equals(ChannelOption.SO_LINGER);
            return super.setOption(option, value);
        }
    }

    private ByteBuffer tcpInfo() {
        boolean isReset = input.arrivedEnd() == End.RESET;
        return ByteBuffer.allocate(TcpReplySocket.TCP_INFO.length()).order(ByteOrder.nativeOrder())
                .put(TcpReplySocket.STATE, (byte) (isReset ? TcpReplySocket.TCP_CLOSE : 1))
                .putInt(TcpReplySocket.UNACKED_SEGMENTS, output.hasInFlight() ? 1 : 0)
                .putLong(TcpReplySocket.BYTES_ACKED, output.acknowledgedBytes())
                .putLong(TcpReplySocket.BYTES_RECEIVED, input.arrivedBytes());
    }

    public SimulatedSocket(TcpStream input, TcpStream output) {
        super(null);
        this.input = input;
        this.output = output;
    }

    /// Called on the node's loop.
    public void accept(SimulatedEventLoop loop, ChannelInboundHandler connection) {
        input.onArrival(() -> {
            if (input.arrivedEnd() != End.RESET) output.acknowledge();
            poll();
        });
        output.onRoom(() -> {
            if (awaitsRoom) poll();
        });
        TcpReplySocket.addTo(this);
        pipeline().addLast(connection);
        var _ = loop.register(this);
    }

    /// Closes the socket as the kernel does if no process has it.
    public void abort() {
        isOpen = false;
        if (resetsAtClose) output.end(End.RESET);
        input.closeSocket(output);
    }

    /// Returns how many bytes had reached the node when it wrote the output up to this offset.
    public long arrivedBefore(long outputBytes) {
        return Objects.requireNonNull(arrivedAtWrite.ceilingEntry(outputBytes)).getValue();
    }

    private void poll() {
        ((SimulatedEventLoop) eventLoop()).onSocketEvent(this::onReady);
    }

    /// Like Netty on `epoll`, this reads to the end of the input even under back-pressure.
    private void onReady() {
        var end = input.arrivedEnd();
        while (isOpen && input.hasUnread() && (config.isAutoRead() || end != End.NONE))
            pipeline().fireChannelRead(Unpooled.wrappedBuffer(input.read().getBytes(ISO_8859_1)));
        if (!isOpen) return;
        if (end == End.RESET) {
            pipeline().fireExceptionCaught(new IOException("Connection reset"));
        } else if (end == End.FIN && !isInputShutdown) {
            isInputShutdown = true;
            pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
        if (awaitsRoom) unsafe().flush();
    }

    @Override
    protected void doBeginRead() {
        poll();
    }

    @Override
    protected Object filterOutboundMessage(Object message) {
        writtenBytes += ((ByteBuf) message).readableBytes();
        arrivedAtWrite.putIfAbsent(writtenBytes, input.arrivedBytes());
        return message;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer unsent) throws IOException {
        if (input.arrivedEnd() == End.RESET) throw new IOException("Broken pipe");
        awaitsRoom = false;
        while (!awaitsRoom && unsent.current() instanceof ByteBuf next) {
            int bytes = Math.min(next.readableBytes(), output.room());
            awaitsRoom = bytes < next.readableBytes();
            output.write(next.toString(next.readerIndex(), bytes, ISO_8859_1));
            unsent.removeBytes(bytes);
        }
    }

    @Override
    protected void doClose() {
        abort();
    }

    @Override
    protected void doDisconnect() {
        abort();
    }

    @Override
    protected void doShutdownOutput() {
        output.end(End.FIN);
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        ((AbstractUnsafe) unsafe()).shutdownOutput(promise);
        return promise;
    }

    @Override
    public boolean isOutputShutdown() {
        return output.isEnded();
    }

    @Override
    public boolean isInputShutdown() {
        return isInputShutdown;
    }

    @Override
    public boolean isShutdown() {
        return isInputShutdown() && isOutputShutdown();
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimulatedEventLoop;
    }

    @Override
    protected SocketAddress localAddress0() {
        return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return ADDRESS;
    }

    // No front end does any of this with an accepted socket.

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                throw new UnsupportedOperationException();
            }
        };
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdownInput() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }
}
