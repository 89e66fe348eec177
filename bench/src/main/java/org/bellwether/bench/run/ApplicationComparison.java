package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Measures job libraries and a web process under one setup, on Bellwether and on Redis.
final class ApplicationComparison {
    private static final int JOBS_IN_FLIGHT = 20;
    /// The system's packages are installed for this Python, which need not be first on the PATH.
    private static final String PYTHON = "/usr/bin/python3";
    private static final List<JobLibrary> LIBRARIES = List.of(
            new JobLibrary("Sidekiq", "ruby", "sidekiq_load.rb",
                    List.of("-e", "require 'sidekiq'; puts Sidekiq::VERSION")),
            new JobLibrary("Celery", PYTHON, "celery_load.py",
                    List.of("-c", "import celery, redis; print(celery.__version__)")),
            new JobLibrary("RQ", PYTHON, "rq_load.py",
                    List.of("-c", "import rq; print(rq.VERSION)")));

    private record JobLibrary(String name, String interpreter, String file,
            List<String> versionArguments) {}

    private ApplicationComparison() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var nodes = new BellNodes(launcher, options.home(), options.memoryLimit());
        var ours = nodes.startDeployedWithoutTls("Bellwether");
        var peers = new Peers(launcher);
        var always = peers.deployedRedisWithoutTls("Redis, `always`", "redis-server", "always");
        var everysec = peers.deployedRedisWithoutTls("Redis, `everysec`", "redis-server",
                "everysec");
        var systems = List.of(ours, always, everysec);
        var loads = new ArrayList<Load>();
        for (var library : LIBRARIES)
            loads.addAll(loadsOf(library, options, launcher, systems));
        if (NodeJsScript.canRun())
            loads.addAll(new BullMqLoads(launcher, options.home()).both(BullMqLoads.CLIENTS));
        loads.addAll(new WebLoads(launcher, options.home()).onReplica());
        var turns = new Turns();
        for (var servers : systems)
            turns.add(servers, loads, options.full());
        turns.run(nodes);

        var table = new ResultTable("application", "Bellwether /s", always.name(), everysec.name(),
                "ratio to `always`", "to `everysec`");
        for (var load : loads) {
            var cells = new ArrayList<>(List.of(load.name()));
            for (var servers : systems)
                cells.add(ResultTable.whole(turns.figure(servers, load, Turns.Sample::perSecond)));
            for (var redis : List.of(always, everysec)) {
                var ratio = turns.ratio(ours, redis, load, Turns.Sample::perSecond);
                cells.add(ResultTable.hundredths(ratio));
            }
            table.add(cells);
        }
        page.put("applications", table);
    }

    private static List<Load> loadsOf(JobLibrary library, RunOptions options, Launcher launcher,
            List<ServerGroup> systems) throws IOException {
        var name = library.name + " "
                + launcher.version(library.interpreter, library.versionArguments);
        var program = List.of(library.interpreter,
                options.home().resolve("bench/jobs").resolve(library.file).toString());
        var applications = new ArrayList<JobApplication>();
        for (var servers : systems)
            applications.add(new JobApplication(launcher, program, servers));
        return Stream.of(1, JOBS_IN_FLIGHT).map(jobs -> new Load(name + ", " + jobs + " in flight",
                (servers, time, _) -> applications.get(systems.indexOf(servers)).run(jobs, time)))
                .toList();
    }
}
