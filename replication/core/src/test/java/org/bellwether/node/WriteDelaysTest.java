package org.bellwether.node;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.PatientCaller;
import org.bellwether.node.LocalCluster.RunningNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Timeouts of writes that wait behind a slow script.
class WriteDelaysTest {
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONGER = Duration.ofMillis(1_500);
    private static final Command PUT = new Command.Put(Bytes.utf8("k"), Bytes.utf8("v"));

    private static CompletableFuture<Outcome> write(RunningNode at, Duration timeout,
            Duration gracePeriod) {
        return write(at, PUT, timeout, gracePeriod);
    }

    private static CompletableFuture<Outcome> write(RunningNode at, Command command,
            Duration timeout, Duration gracePeriod) {
        var outcome = new CompletableFuture<Outcome>();
        at.loop.execute(() -> at.node.store().write(command, timeout,
                PatientCaller.of(gracePeriod.toNanos(), outcome::complete)));
        return outcome;
    }

    @Test
    void theyStandStillForPatientCallersOnAllNodes_untilTheirGracePeriodEnds(@TempDir Path folder)
            throws Exception {
        try (var cluster = new LocalCluster(folder, 2)) {
            cluster.awaitReady();
            var leader = cluster.leader();
            var replica = cluster.replica();
            var started = new CompletableFuture<Void>();
            var released = new CompletableFuture<Void>();
            leader.loop.execute(() -> leader.node.runScripts((code, draft) -> {
                started.complete(null);
                while (!released.isDone()) {
                    draft.addSteps(100_000);
                    LockSupport.parkNanos(1_000_000);
                }
                return code;
            }));
            // The grace period does not end for a write that runs, or that the leader has to
            // answer.
            var script = write(leader, new Command.Program(Bytes.utf8("wait")), SHORT,
                    Duration.ofMillis(1));
            started.join();

            var patient = List.of(write(leader, SHORT, TIMEOUT),
                    write(replica, SHORT, Duration.ofMillis(1)));
            var explicit = replica.store.write(PUT, LONGER);
            var shortGracePeriod = write(leader, SHORT, LONGER.minus(SHORT));

            assertInstanceOf(Outcome.Unknown.class, explicit.join());
            assertInstanceOf(Outcome.Overloaded.class, shortGracePeriod.join());
            patient.forEach(outcome -> assertFalse(outcome.isDone(), outcome::toString));
            released.complete(null);
            script.join().orThrow();
            patient.forEach(outcome -> outcome.join().orThrow());
        }
    }
}
