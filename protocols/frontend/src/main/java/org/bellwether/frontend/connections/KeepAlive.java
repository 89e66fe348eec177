package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.uring.IoUringChannelOption;
import java.time.Duration;
import java.util.List;
import jdk.net.ExtendedSocketOptions;

/// Probes silent connections, so that firewalls keep them and the node notices that a client is gone. Linux would wait two
/// hours before the first probe.
public final class KeepAlive {
    /// The silence before the first probe, as in Redis.
    public static final Duration SILENCE = Duration.ofMinutes(5);
    /// Probes without an answer after which the connection ends.
    private static final int PROBES = 3;
    /// Linux allows no more.
    private static final int PROBES_MAX = 127;
    private static final int SILENCE_SECONDS = (int) SILENCE.toSeconds();

    private record Options(ChannelOption<Integer> idle, ChannelOption<Integer> interval,
            ChannelOption<Integer> count) {}

    /// One for each kind of socket.
    private static final List<Options> KINDS = List.of(
            new Options(IoUringChannelOption.TCP_KEEPIDLE, IoUringChannelOption.TCP_KEEPINTVL,
                    IoUringChannelOption.TCP_KEEPCNT),
            new Options(EpollChannelOption.TCP_KEEPIDLE, EpollChannelOption.TCP_KEEPINTVL,
                    EpollChannelOption.TCP_KEEPCNT),
            new Options(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT)));

    private KeepAlive() {}

    /// @param channel a connection whose client may already be gone
    public static void start(Channel channel) {
        probe(channel, SILENCE_SECONDS, SILENCE_SECONDS / PROBES, PROBES);
    }

    /// A machine that has rebooted answers a probe with a reset. A silent one gets two minutes,
    /// because its client would not learn of a close during an outage, and might wait for ever.
    static void probeEachSecond(Channel channel) {
        probe(channel, 1, 1, PROBES_MAX);
    }

    private static void probe(Channel channel, int idleSeconds, int intervalSeconds, int count) {
        var config = channel.config();
        try {
            config.setOption(ChannelOption.SO_KEEPALIVE, true);
            for (var kind : KINDS) {
                // False if the option is for another kind of socket.
                if (!config.setOption(kind.idle(), idleSeconds)) continue;
                config.setOption(kind.interval(), intervalSeconds);
                config.setOption(kind.count(), count);
                return;
            }
        } catch (ChannelException gone) {
            // The next read finds that the connection has ended.
        }
    }
}
