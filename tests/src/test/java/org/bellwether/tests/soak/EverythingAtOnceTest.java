package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bellwether.tests.harness.Terminal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// All kinds of applications share one secure cluster, while its nodes fail one by one. The seed fixes
/// the faults and the choices of each client, but not their timing. `.ci/parts` lists the options.
@Tag("long")
@Timeout(value = 2, unit = TimeUnit.DAYS)
class EverythingAtOnceTest {
    @Test
    void noApplicationHarmsAnother(@TempDir Path dir) throws Exception {
        assumeTrue(Terminal.has("ss"), "iproute2 is not installed");
        long seed = Long.getLong("bellwether.seed", 1);
        var time = Duration.ofMinutes(Long.getLong("bellwether.soak.minutes", 8));
        try (var run = new SoakRun(seed)) {
            run.print(
                    "-Dbellwether.seed=" + seed + " -Dbellwether.soak.minutes=" + time.toMinutes());
            var cluster = new SharedCluster(run, dir);
            var faults = new NodeFaults(run, cluster, run.randomFor("faults"));
            run.own(faults::saveLogs);
            var applications = applicationsOf(run, cluster);
            for (var application : applications) {
                run.print("starting " + application.getClass().getSimpleName());
                application.start();
            }
            run.repeat("progress", Duration.ofSeconds(30), _ -> run.printProgress());

            boolean hasRecovered = run.check("faults", () -> faults.injectFor(time));
            run.stop();
            if (hasRecovered) {
                applications
                        .forEach(each -> run.check(each.getClass().getSimpleName(), each::finish));
                run.check("tables", () -> run.retry(() -> cluster.bell("verify")));
            }
            run.printProgress();
            assertEquals(List.of(), run.violations(), "with the seed " + seed);
        }
    }

    private static List<SoakApplication> applicationsOf(SoakRun run, SharedCluster cluster)
            throws Exception {
        var tenures = new LockTenures();
        return List.of(new PageCache(run, cluster), new RestoreDrill(run, cluster),
                new ListQueue(run, cluster), new BullQueue(run, cluster),
                new Informer(run, cluster, Informer.BUSY_PREFIX),
                new Informer(run, cluster, "/service/"), new ExpiryBursts(run, cluster),
                new LockContender(run, cluster, "lock0", tenures),
                new LockContender(run, cluster, "lock1", tenures),
                new LockContender(run, cluster, "lock2", tenures),
                new CheckedRegisters(run, cluster), new ResourceLevels(run, cluster));
    }
}
