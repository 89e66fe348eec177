package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Measures HTTP clients with `wrk`, on Bellwether and on the gateway of etcd.
final class HttpComparison {
    private static final Pattern REQUESTS = Pattern.compile("([0-9]+) requests in");
    private static final Pattern RATE = Pattern.compile("Requests/sec: *([0-9.]+)");
    private static final Pattern P99 = Pattern.compile("99% +([0-9.]+)(us|ms|s)");

    private final RunOptions options;
    private final Launcher launcher;

    HttpComparison(RunOptions options, Launcher launcher) {
        this.options = options;
        this.launcher = launcher;
    }

    void measure(ResultPage page) throws IOException {
        if (!Launcher.isInstalled("wrk") || !Launcher.isInstalled("etcd")) {
            System.err.println("HTTP is left out: it needs wrk and etcd");
            return;
        }
        var nodes = new BellNodes(launcher, options.home());
        var processes = nodes.startAll("bellwether").processes();
        var ours = new ServerGroup("bellwether", nodes.httpPort(), processes, true);
        var etcd = new Peers(launcher).etcd("etcd");
        var loads = List.of(load("put"), load("get"));
        // A new node may not write all keys in its first turn, and a `GET` of the others would fail.
        loads.getFirst().generator().run(ours, Duration.ofSeconds(5), 0);
        var turns = new Turns();
        turns.add(ours, loads, options.brief());
        turns.add(etcd, loads, options.brief());
        turns.run(nodes);

        var table = new ResultTable("load", "Bellwether /s", "etcd /s", "ratio", "p99, ms", "etcd");
        for (var load : loads) {
            table.add(load.name(),
                    ResultTable.whole(turns.figure(ours, load, Turns.Sample::perSecond)),
                    ResultTable.whole(turns.figure(etcd, load, Turns.Sample::perSecond)),
                    ResultTable.tenths(turns.ratio(ours, etcd, load, Turns.Sample::perSecond)),
                    ResultTable.tenths(turns.figure(ours, load, Turns.Sample::p99Millis)),
                    ResultTable.tenths(turns.figure(etcd, load, Turns.Sample::p99Millis)));
        }
        page.put("etcd", launcher.version("etcd", "--version"));
        page.put("http", table);
    }

    private Load load(String method) {
        var scripts = options.home().resolve("bench/lua");
        return new Load("`" + method.toUpperCase(Locale.ROOT) + "`",
                (servers, time,
                        _) -> speedIn(launcher.run("env", "BENCH_LUA=" + scripts, "wrk", "-t",
                                1, "-c", RedisLoads.CONNECTIONS, "-d",
                                Math.max(1, time.toSeconds()),
                                "--timeout", "5s", "--latency", "-s",
                                scripts.resolve(servers.name() + "-" + method + ".lua"),
                                Peers.url(servers.port()))));
    }

    private static Load.Speed speedIn(String output) {
        var requests = REQUESTS.matcher(output);
        var rate = RATE.matcher(output);
        var p99 = P99.matcher(output);
        if (output.contains("Non-2xx") || output.contains("Socket errors") || !requests.find()
                || !rate.find() || !p99.find())
            throw new IllegalStateException("wrk has failed: " + output);
        double unit = switch (p99.group(2)) {
            case "us" -> 0.001;
            case "ms" -> 1;
            default -> 1_000;
        };
        return new Load.Speed(Long.parseLong(requests.group(1)), Double.parseDouble(rate.group(1)),
                unit * Double.parseDouble(p99.group(1)));
    }
}
