package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Compares this checkout with another version by CPU time per request, which depends less on the
/// disk and on other programs than throughput does.
final class CommitComparison {
    static final String USUAL_LOADS = "bullmq,sidekiq,set,get,zadd,set-pipelined";

    private final RunOptions options;
    private final Launcher launcher;
    private final Turns turns = new Turns();
    private final List<Load> loads;

    CommitComparison(RunOptions options, Launcher launcher) throws IOException {
        this.options = options;
        this.launcher = launcher;
        this.loads = NamedLoads.chosenBy(options, launcher);
    }

    /// Returns the report.
    String measure(Checkout other) throws IOException {
        var theirNodes = new BellNodes(launcher, other.directory(), options.memoryLimit())
                .on(options.disks());
        var ourNodes = new BellNodes(launcher, options.home(), options.memoryLimit())
                .on(options.disks());
        var theirs = start(theirNodes, other.name(), List.of());
        var ours = start(ourNodes, "this checkout", options.setting());
        turns.run(ourNodes, theirNodes);
        var report = """
                This checkout as a multiple of %s: the median of %d rounds, and their range.
                CPU is the time of all three nodes for one request, without the JIT compilers. Loop is that of the leader's
                event loop. If the compilers take more than a tenth, the nodes are not warm: add rounds.

                %s"""
                .formatted(other.name(), options.rounds(), table(ours, theirs));
        return ourNodes.hadElection() || theirNodes.hadElection()
                ? report + "\n\nWarning: there was an election, so the loop may be a replica's."
                : report;
    }

    private ServerGroup start(BellNodes nodes, String name, List<String> setting)
            throws IOException {
        var servers = nodes.startDeployed(name);
        RedisLoads.fillKeys(servers, 0, options.keys());
        RedisLoads.fillCollections(servers);
        if (!setting.isEmpty()) nodes.admin("config", setting);
        turns.add(servers, loads, options.full());
        return servers;
    }

    private ResultTable table(ServerGroup ours, ServerGroup theirs) {
        var table = new ResultTable("load", "CPU, µs", "CPU", "loop", "throughput", "p99",
                "compilers, %");
        List<ToDoubleFunction<Turns.Sample>> figures = List.of(Turns.Sample::microsWithoutCompilers,
                Turns.Sample::loopMicros, Turns.Sample::perSecond, Turns.Sample::p99Millis);
        for (var load : loads) {
            var cells = new ArrayList<>(List.of(load.name(),
                    ResultTable.tenths(turns.figure(ours, load, figures.getFirst()))));
            for (var figure : figures)
                cells.add(ResultTable.hundredths(turns.ratio(ours, theirs, load, figure)));
            cells.add(ResultTable.whole(turns.figure(ours, load,
                    sample -> 100 * sample.compilerMicros() / sample.micros())));
            table.add(cells);
        }
        return table;
    }
}
