package org.bellwether.bench.run;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.DoubleStream;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.RangeRequest;

/// Measures the latency of a writer and a reader on a leader whose fsyncs are slow.
final class SlowDiskBench {
    private static final Duration FSYNC_DELAY = Duration.ofMillis(200);
    private static final Duration BASELINE_TIME = Duration.ofSeconds(3);
    /// Long enough for a system to replace its leader.
    private static final Duration SLOW_TIME = Duration.ofSeconds(10);
    private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(20);
    private static final Duration ATTACH_MAX = Duration.ofSeconds(30);
    private static final Duration WARM_UP_TIME = Duration.ofSeconds(3);

    private final Launcher launcher;
    private final ResultTable table = new ResultTable("system", "fsync delay, ms", "write, ms",
            "read, ms", "errors");

    /// One request on a connection of its own.
    private interface Probe {
        boolean succeedsAt(int port);
    }

    private interface LeaderDisk {
        /// Returns what ends the delay.
        Runnable delayFsyncs(Duration delay);
    }

    private record Latencies(Spread millis, int errors) {}

    private record ProbedSystem(ServerGroup servers, LeaderDisk disk, Probe write, Probe read) {}

    SlowDiskBench(Launcher launcher) {
        this.launcher = launcher;
    }

    void measure(RunOptions options, ResultPage page) throws IOException {
        var peers = new Peers(launcher);
        var disk = new FsyncDelay(launcher, Duration.ZERO);
        var nodes = new BellNodes(launcher, options.home());
        nodes.addPrefix(node -> node == 0 ? disk.prefix() : List.of());
        addRows(withRedisClients(nodes.startAll("Bellwether"), disk));
        addRows(withRedisClients(peers.redisWithSentinels("Redis with Sentinel", disk), disk));
        if (Launcher.isInstalled("etcd") && canTrace())
            addRows(withEtcdClients(peers.etcd("etcd")));
        else
            System.err.println("etcd is left out: it needs etcd and strace, and may need root");
        page.put("slowdisk", table);
    }

    /// Many distributions let only root attach to a running process.
    private static boolean canTrace() throws IOException {
        var scope = Path.of("/proc/sys/kernel/yama/ptrace_scope");
        return Launcher.isInstalled("strace") && ("root".equals(System.getProperty("user.name"))
                || !Files.exists(scope) || Files.readString(scope).startsWith("0"));
    }

    private static ProbedSystem withRedisClients(ServerGroup servers, FsyncDelay library) {
        LeaderDisk disk = delay -> {
            library.set(delay);
            return () -> library.set(Duration.ZERO);
        };
        return new ProbedSystem(servers, disk,
                port -> !RedisLine.answers(port, "SET", "written", "value").isEmpty(),
                port -> !RedisLine.answers(port, "GET", "other").isEmpty());
    }

    private ProbedSystem withEtcdClients(ServerGroup servers) {
        var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("written"))
                .setValue(ByteString.copyFromUtf8("value")).build();
        var range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("other")).build();
        return new ProbedSystem(servers, delay -> trace(servers.processes().getFirst(), delay),
                grpc("Put", put), grpc("Range", range));
    }

    private static Probe grpc(String method, Message request) {
        return port -> {
            try {
                new GrpcLoad(GrpcComparison.SERVICE + method, _ -> request).run(port, 1);
                return true;
            } catch (IOException failed) {
                return false;
            }
        };
    }

    private void addRows(ProbedSystem system) {
        System.err.println("warming up " + system.servers.name());
        for (long began = System.nanoTime(); System.nanoTime() - began < WARM_UP_TIME.toNanos();) {
            system.write.succeedsAt(system.servers.port());
            system.read.succeedsAt(system.servers.port());
        }
        addRow(system, Duration.ZERO, BASELINE_TIME);
        addRow(system, FSYNC_DELAY, SLOW_TIME);
        system.servers.kill();
    }

    private void addRow(ProbedSystem system, Duration delay, Duration time) {
        int port = system.servers.port();
        var endDelay = system.disk.delayFsyncs(delay);
        var reader = CompletableFuture.supplyAsync(() -> repeat(system.read, port, time));
        var writes = repeat(system.write, port, time);
        var reads = reader.join();
        endDelay.run();
        table.add(system.servers.name(), Long.toString(delay.toMillis()),
                ResultTable.tenths(writes.millis), ResultTable.tenths(reads.millis),
                ResultTable.whole(writes.errors + reads.errors));
    }

    /// etcd makes its system calls without libc, so a preloaded library cannot delay them. Tracing
    /// slows its other calls too, so its baseline is also traced.
    private Runnable trace(Process server, Duration delay) {
        var injection = delay.isZero()
                ? List.of()
                : List.of("-e", "inject=fsync,fdatasync:delay_enter=" + delay.toMillis() + "ms");
        var tracer = launcher.start("strace", "-f", "-p", server.pid(), "-o", "/dev/null", "-e",
                "trace=fsync,fdatasync", injection);
        Polling.await("strace", ATTACH_MAX, () -> {
            if (!tracer.process().isAlive()) throw new IllegalStateException(tracer.output());
            return tracer.output().contains("attached");
        });
        return () -> {
            tracer.process().destroy();
            tracer.process().onExit().join();
        };
    }

    private static Latencies repeat(Probe probe, int port, Duration time) {
        var millis = DoubleStream.builder();
        int errors = 0;
        for (long began = System.nanoTime(); System.nanoTime() - began < time.toNanos();) {
            long sent = System.nanoTime();
            if (probe.succeedsAt(port))
                millis.add((System.nanoTime() - sent) / 1e6);
            else
                errors++;
            LockSupport.parkNanos(BETWEEN_REQUESTS.toNanos());
        }
        return new Latencies(Spread.of(millis.build()), errors);
    }
}
