package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.apache.zookeeper.ZooKeeper;
import org.bellwether.client.Bellwether;

/// Measures the Java clients of Bellwether, etcd and ZooKeeper from this JVM, each on its own servers.
final class JavaClientComparison {
    /// How many times longer a system is warmed up than it is measured with one load.
    private static final int WARM_UP_FACTOR = 6;

    /// Bellwether comes first.
    private final Map<ServerGroup, ClientSubject> subjects = new LinkedHashMap<>();

    private JavaClientComparison() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var comparison = new JavaClientComparison();
        try {
            var nodes = new BellNodes(launcher, options.home());
            comparison.addBellwether(nodes);
            if (options.withPeers()) comparison.addPeers(launcher);
            page.put("javaloads", comparison.loadTable(options, nodes));
            page.put("javafailover", comparison.failoverTable(options.brief().rounds()));
        } finally {
            comparison.subjects.values().forEach(ClientSubject::close);
        }
    }

    private void addBellwether(BellNodes nodes) {
        nodes.startAll("Bellwether");
        var store = Bellwether.connect(IntStream.range(0, 3)
                .mapToObj(node -> "127.0.0.1:" + (nodes.httpPort() + node)).toArray(String[]::new));
        add(new ClientSubject(new BlockingBellwether(store), () -> nodes.restore("Bellwether")));
    }

    private void addPeers(Launcher launcher) throws IOException {
        var peers = new Peers(launcher);
        if (Launcher.isInstalled("etcd")) {
            var etcd = peers.etcdCluster("etcd " + launcher.version("etcd", "--version"));
            add(new ClientSubject(new BlockingJetcd(etcd.ports()), etcd::restore));
        } else {
            System.err.println("jetcd is left out: it needs etcd");
        }
        var zooKeeper = peers
                .zooKeeper("ZooKeeper " + ZooKeeper.class.getPackage().getImplementationVersion());
        add(new ClientSubject(BlockingZooKeeper.connectToLeader(zooKeeper.ports()),
                zooKeeper::restore));
    }

    private void add(ClientSubject subject) {
        subjects.put(subject.fill(), subject);
    }

    private ResultTable loadTable(RunOptions options, BellNodes nodes) throws IOException {
        var many = loads(ClientSubject.THREADS, ClientSubject.THREADS + " threads");
        var one = loads(1, "one thread");
        // The client of etcd needs a warm-up, although its servers need none.
        var turns = new Turns(
                options.turn().multipliedBy((long) WARM_UP_FACTOR * options.rounds()));
        for (var servers : subjects.keySet()) {
            turns.add(servers, many, options.full());
            turns.add(servers, one, options.brief());
        }
        turns.run(nodes);
        var table = new ResultTable("load", "system", "/s", "ratio", "p99, ms", "CPU, µs",
                "client, µs");
        var ours = subjects.keySet().iterator().next();
        var loads = new ArrayList<>(many);
        loads.addAll(one);
        for (var load : loads) {
            for (var servers : subjects.keySet()) {
                boolean isOurs = servers.equals(ours);
                table.add(isOurs ? load.name() : "", servers.name(),
                        ResultTable.whole(turns.figure(servers, load, Turns.Sample::perSecond)),
                        isOurs
                                ? ""
                                : ResultTable.tenths(
                                        turns.ratio(ours, servers, load, Turns.Sample::perSecond)),
                        ResultTable.tenths(turns.figure(servers, load, Turns.Sample::p99Millis)),
                        ResultTable.whole(turns.figure(servers, load, Turns.Sample::micros)),
                        ResultTable.whole(turns.figure(servers, load, Turns.Sample::clientMicros)));
            }
        }
        return table;
    }

    private List<Load> loads(int threads, String label) {
        return List.of(load("put, " + label, threads, (subject, _) -> subject.put()),
                load("compare-and-set, " + label, threads, ClientSubject::compareAndSet),
                load("get, " + label, threads, (subject, _) -> subject.get()));
    }

    private Load load(String name, int threads, ObjIntConsumer<ClientSubject> request) {
        return new Load(name, (servers, time, _) -> {
            var subject = Objects.requireNonNull(subjects.get(servers));
            return new VirtualClients(threads).repeat(time,
                    thread -> request.accept(subject, thread));
        });
    }

    private ResultTable failoverTable(int rounds) {
        var table = new ResultTable("system", "ms");
        subjects.forEach((servers, subject) -> table.add(servers.name(), ResultTable
                .whole(Spread.of(DoubleStream.generate(subject::failoverMillis).limit(rounds)))));
        return table;
    }
}
