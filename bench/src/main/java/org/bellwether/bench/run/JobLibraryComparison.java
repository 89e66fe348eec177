package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Measures Sidekiq, Celery and RQ from enqueue to finish, on Bellwether and on Redis.
final class JobLibraryComparison {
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

    private JobLibraryComparison() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var nodes = new BellNodes(launcher, options.home(), options.memoryLimit());
        var ours = nodes.startDeployedWithoutTls("Bellwether");
        var redis = new Peers(launcher).deployedRedisWithoutTls("Redis", "redis-server", "always");
        var loads = new ArrayList<Load>();
        for (var library : LIBRARIES) {
            var name = library.name + " "
                    + launcher.version(library.interpreter, library.versionArguments);
            var program = List.of(library.interpreter,
                    options.home().resolve("bench/jobs").resolve(library.file).toString());
            var onOurs = new JobApplication(launcher, program, ours);
            var onRedis = new JobApplication(launcher, program, redis);
            for (int jobs : List.of(1, JOBS_IN_FLIGHT)) {
                loads.add(new Load(name + ", " + jobs + " in flight", (servers, time,
                        _) -> (servers.equals(ours) ? onOurs : onRedis).run(jobs, time)));
            }
        }
        var turns = new Turns();
        turns.add(ours, loads, options.brief());
        turns.add(redis, loads, options.brief());
        turns.run(nodes);
        var table = new ResultTable("library", "Bellwether, jobs /s", "Redis", "ratio");
        for (var load : loads) {
            table.add(load.name(),
                    ResultTable.whole(turns.figure(ours, load, Turns.Sample::perSecond)),
                    ResultTable.whole(turns.figure(redis, load, Turns.Sample::perSecond)),
                    ResultTable
                            .hundredths(turns.ratio(ours, redis, load, Turns.Sample::perSecond)));
        }
        page.put("libraries", table);
    }
}
