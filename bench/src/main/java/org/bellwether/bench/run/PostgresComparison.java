package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Measures BullMQ on Bellwether and on PostgreSQL. With a synchronous standby, that makes the same
/// promise: an acknowledged job survives the loss of a machine.
final class PostgresComparison {
    private PostgresComparison() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        if (!PostgresServers.canRun() || !NodeJsScript.canRun()) {
            System.err.println(
                    "PostgreSQL is left out: it needs npm, and the directory of initdb on the PATH");
            return;
        }
        try (var postgres = new PostgresServers(launcher)) {
            var replicated = postgres.withStandby("PostgreSQL with a synchronous standby");
            var nodes = new BellNodes(launcher, options.home());
            var ours = nodes.startAll("Bellwether");
            var systems = List.of(replicated, postgres.alone("PostgreSQL alone"), ours);
            var byRedis = new BullMqLoads(launcher, options.home()).both(1);
            var bySql = new BullMqLoads(launcher, options.home(), PostgresServers.POOL).both(1);
            var loads = IntStream.range(0, 2)
                    .mapToObj(i -> bySql.get(i).replacedFor(ours, byRedis.get(i))).toList();
            var turns = new Turns();
            for (var servers : systems)
                turns.add(servers, loads, options.brief());
            turns.run(nodes);
            var table = new ResultTable("system", "jobs added /s", "ratio", "jobs finished /s",
                    "ratio");
            for (var servers : systems) {
                var cells = new ArrayList<>(List.of(servers.name()));
                for (var load : loads) {
                    cells.add(ResultTable
                            .whole(turns.figure(servers, load, Turns.Sample::perSecond)));
                    cells.add(ResultTable.tenths(
                            turns.ratio(servers, replicated, load, Turns.Sample::perSecond)));
                }
                table.add(cells);
            }
            page.put("postgres", launcher.version("postgres", "--version"));
            page.put("pool", PostgresServers.POOL);
            page.put("jobs", table);
        }
    }
}
