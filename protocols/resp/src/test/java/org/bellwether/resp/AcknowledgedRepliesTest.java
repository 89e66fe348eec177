package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests what a node learns from Linux's TCP about the replies to pops.
@Tag("integration")
@Timeout(120)
class AcknowledgedRepliesTest {
    /// No segment has the highest TTL, so the socket drops them all, like a machine without power.
    private static final ChannelOption<Integer> IP_MINTTL = new IntegerUnixChannelOption(
            "IP_MINTTL", /* level= */ 0, /* optname= */ 21);

    private RealNode node;
    private RespClient admin;
    private EventLoops loops;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        assumeTrue(EventLoops.Kind.EPOLL.isAvailable(), "only Linux has epoll");
        loops = EventLoops.open("worker", 1, EventLoops.Kind.EPOLL);
        node = new RealNode(dir);
        admin = node.connect();
        Await.eagerly("the rules", () -> ask("CONFIG GET redeliver-auto").contains("yes"));
    }

    @AfterEach
    void stop() throws Exception {
        if (loops == null) return;
        loops.close();
        admin.close();
        node.close();
    }

    private String ask(String line) {
        try {
            return String.valueOf(admin.say(line));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void awaitPops(int confirmed, int returned) {
        var lines = List.of("redelivery_kept_pops:0", "redelivery_confirmed_pops:" + confirmed,
                "redelivery_returned_pops:" + returned);
        Await.eagerly(lines.toString(),
                () -> ask("INFO stats").lines().toList().containsAll(lines));
    }

    /// Returns a connection that waits for a job, and gets nothing more.
    private Channel deadWorker() throws InterruptedException {
        var worker = new Bootstrap().group(loops.next()).channelFactory(loops.clientChannels())
                .handler(new ChannelInboundHandlerAdapter())
                .connect(node.address.host(), node.address.port()).sync().channel();
        worker.writeAndFlush(Unpooled.copiedBuffer("BRPOP queue:jobs 0\r\n", ISO_8859_1)).sync();
        Await.eagerly("the wait", () -> ask("INFO clients").contains("blocked_clients:1"));
        assertTrue(worker.config().setOption(IP_MINTTL, 255));
        return worker;
    }

    @Test
    void aJobForADeadMachineReturns_andItsConnectionIsReset() throws Exception {
        var _ = deadWorker();
        ask("LPUSH queue:jobs job");
        awaitPops(0, 1);
        assertEquals("[job]", ask("LRANGE queue:jobs 0 -1"));
        Await.eagerly("the reset", () -> ask("INFO clients").contains("connected_clients:1\r"));
    }

    @Test
    void aJobThatDoesNotFitIntoTheSocketOfADeadMachineReturns() throws Exception {
        var _ = deadWorker();
        admin.call("LPUSH", "queue:jobs", "j".repeat(16 << 20));
        awaitPops(0, 1);
    }

    @Test
    void aWorkerThatReadsItsJobAndResetsOrClosesKeepsIt() throws IOException {
        for (int i = 0; i < 100; i++) {
            ask("LPUSH queue:jobs job");
            try (var worker = node.connect()) {
                // Linux then delays its acknowledgements.
                for (int ping = 0; ping < 30; ping++)
                    worker.say("PING");
                worker.say("BRPOP queue:jobs 0");
                if (i % 2 == 0) worker.reset();
            }
        }
        awaitPops(100, 0);
    }

    @Test
    void aWorkerThatPausesReadingKeepsItsJob() throws Exception {
        var job = "j".repeat(1 << 20);
        admin.call("LPUSH", "queue:jobs", job);
        try (var pausing = node.connect()) {
            pausing.line("BRPOP queue:jobs 0");
            Await.eagerly("the pop", () -> ask("LLEN queue:jobs").equals("0"));
            // The node gives up on this one only after the other has been silent for longer.
            var _ = deadWorker();
            ask("LPUSH queue:jobs other");
            Await.eagerly("the return", () -> ask("LLEN queue:jobs").equals("1"));
            assertTrue(List.of("queue:jobs", job).equals(pausing.read()));
            awaitPops(1, 1);
        }
    }

    /// The reply fits into the node's socket, but not into the worker's.
    @Test
    void aJobReturnsIfItsSocketIsResetForLackOfMemory() throws Exception {
        admin.call("LPUSH", "queue:jobs", "j".repeat(40_000));
        var socket = new Socket();
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(node.address.host(), node.address.port()));
        try (var pausing = new RespClient(socket)) {
            pausing.line("BRPOP queue:jobs 0");
            Await.eagerly("the reply", () -> hasReply(pausing));
            node.resetLastConnection();
            awaitPops(0, 1);
        }
    }

    private static boolean hasReply(RespClient client) {
        try {
            return client.hasReply();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void aWaitingWorkerIsProbedEachSecond() throws IOException {
        try (var worker = node.connect()) {
            worker.line("BRPOP queue:jobs 0");
            Await.until("a probe that is due within a second", () -> hasEarlyProbe(worker.port()));
        }
    }

    /// In these tables, timer 2 is that of keep-alive, and counts hundredths of a second.
    private static boolean hasEarlyProbe(int remotePort) {
        var row = " *\\d+: \\S+ \\S+:%04X 01 \\S+ 02:000000[0-6]. .*".formatted(remotePort);
        return Stream.of("tcp", "tcp6").map(Path.of("/proc/self/net")::resolve)
                .filter(Files::exists).anyMatch(table -> {
                    try {
                        return Files.readAllLines(table).stream().anyMatch(it -> it.matches(row));
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                });
    }
}
