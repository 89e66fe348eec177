package org.bellwether.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Item;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.api.Refusal;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.tests.soak.SoakRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Two Java clients run a bank while the nodes fail one by one. A quorum always runs, so every call
/// must succeed. The seed fixes the faults and the choices of each thread, but not their timing.
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.DAYS)
class JavaBankTest {
    @Test
    void theClientsHideEveryFault(@TempDir Path dir) throws Exception {
        assumeTrue(Terminal.has("ss"), "iproute2 is not installed");
        long seed = Long.getLong("bellwether.seed", 1);
        int rounds = Integer.getInteger("bellwether.bank.rounds", 1);
        try (var run = new SoakRun(seed, Thread.ofVirtual())) {
            run.print("-Dbellwether.seed=" + seed + " -Dbellwether.bank.rounds=" + rounds);
            var cluster = new BankCluster(run, dir, rounds);
            var load = new BankLoad(run, List.of(cluster.connect(1), cluster.connect(1, 2)));
            assertEquals(Refusal.Forbidden.class,
                    refusalOf(() -> load.anyStore().put("other/key", "value")).getClass());
            var applications = List.of(new BankAccounts(load), new BankCounters(load),
                    new BankRegisters(load), new BankLock(load));
            for (var application : applications)
                application.start();

            boolean hasSurvived = run.check("faults", () -> {
                var faults = new BankFaults(run, cluster, load);
                for (int i = 0; i < rounds; i++)
                    faults.injectRound();
            });
            run.stop();
            run.printProgress();
            load.printPauses();
            if (hasSurvived) {
                applications
                        .forEach(each -> run.check(each.getClass().getSimpleName(), each::finish));
            }
            assertEquals(List.of(), run.violations(), "with the seed " + seed);
            followARecovery(run, cluster, load);
        }
    }

    private static Refusal refusalOf(Executable call) {
        return assertInstanceOf(Outcome.Refused.class,
                assertThrows(OutcomeException.class, call).outcome()).why();
    }

    /// The survivor lacks a write that the clients have seen. They find it through the first node's
    /// address, which they were given.
    private static void followARecovery(SoakRun run, BankCluster cluster, BankLoad load)
            throws IOException {
        var nodes = cluster.nodes;
        var client = load.anyClient();
        var store = load.anyStore();
        int survivor = cluster.anyFollower(run.randomFor("survivor"));
        run.print("RECOVERY: from n" + survivor);
        try (var mirror = store.mirror("bank/last/")) {
            store.put("bank/last/kept", "yes");
            nodes.awaitLevel();
            nodes.kill(survivor);
            store.put("bank/last/lost", "yes");
            Await.until("the mirror", () -> mirror.get("bank/last/lost").isPresent());

            var lost = nodes.others(survivor);
            lost.forEach(node -> nodes.signal(node, "STOP"));
            var inDoubt = client.write(putOf("bank/last/in-doubt"), Ack.QUORUM,
                    BankCluster.TIMEOUT);
            // Writes leave in their order, so the first is on its way when the second has timed out.
            assertThrows(OutcomeException.class, client
                    .write(putOf("bank/last/late"), Ack.QUORUM, Duration.ofSeconds(1))
                    .join()::orThrow);
            for (int node : lost) {
                nodes.kill(node);
                nodes.dismiss(node);
            }
            cluster.recover(survivor);
            cluster.join(1);

            var outcome = assertInstanceOf(Outcome.Unknown.class, inDoubt.join());
            run.print("the write in doubt: " + outcome.why());
            for (var each : load.clients()) {
                var local = each.with(Consistency.LOCAL, BankCluster.TIMEOUT).blocking();
                assertEquals(List.of("bank/last/kept"),
                        local.list("bank/last/").stream().map(Item::keyText).toList());
            }
            assertEquals(1, store.add("bank/last/new", 1));
            var keys = Map.of("bank/last/kept", "yes", "bank/last/new", "1");
            Await.until(() -> "the mirror, which has " + mirror.snapshot(),
                    () -> mirror.snapshot().equals(keys));
        }
    }

    private static Command putOf(String key) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8("yes"));
    }
}
