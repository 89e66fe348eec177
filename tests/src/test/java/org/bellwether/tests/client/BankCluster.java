package org.bellwether.tests.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bellwether.cli.Typed;
import org.bellwether.client.Bellwether;
import org.bellwether.daemon.client.ClusterStatus;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.disk.Directories;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.PeerRelays;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.tests.soak.SoakRun;

/// The bank's secure cluster, and the commands of its operator.
final class BankCluster {
    /// The longest that a call can have, so that a busy machine does not reach it.
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final int VOTERS = 3;
    private static final String PASSWORD = "password-of-the-bank";

    final PeerRelays network;
    final TestCluster nodes;
    private final SoakRun run;
    private final Path dir;
    private final Path caFile;
    private final Path adminFile;

    /// @param generations how often every node will be replaced
    BankCluster(SoakRun run, Path dir, int generations) throws Exception {
        this.run = run;
        this.dir = dir;
        network = run.own(new PeerRelays());
        nodes = run.own(
                TestCluster.smallAndSecure(network::routeTo, dir, VOTERS * (1 + generations)));
        awaitLeader();
        caFile = Files.writeString(dir.resolve("ca.pem"), nodes.get(1, "/v1/ca.pem"));
        adminFile = Files.writeString(dir.resolve("admin"), TestCluster.ADMIN_PASSWORD);
        bell("user add bank --prefix bank/ --new-password-file "
                + Files.writeString(dir.resolve("bank"), PASSWORD));
        bell("feed create " + BankCounters.FEED + " " + BankCounters.PREFIX);
        // A node that lacks the user would make `connect` fail.
        nodes.awaitLevel();
    }

    /// Opens a client of the bank's user, which knows only these nodes.
    Bellwether connect(int... given) {
        var addresses = IntStream.of(given).mapToObj(node -> nodes.http(node).toString());
        return run.own(Bellwether.builder(addresses.toArray(String[]::new)).ca(caFile)
                .user("bank", PASSWORD).timeout(TIMEOUT).connectTimeout(TIMEOUT).connect());
    }

    private String[] asAdmin(String words) {
        var addresses = nodes.nodes().stream().map(node -> nodes.http(node).toString())
                .collect(Collectors.joining(","));
        return "%s --node %s --ca %s --user admin --password-file %s --timeout 60s"
                .formatted(words, addresses, caFile, adminFile).split(" ", -1);
    }

    private String bell(String words) {
        return Typed.run(Exit.OK, asAdmin(words));
    }

    /// Waits until all nodes are ready.
    int awaitLeader() {
        nodes.processes().forEach((node, process) -> assertTrue(process.isAlive(),
                () -> "n" + node + " has exited:\n" + process.text()));
        run.awaitPatiently(() -> nodes.nodes().forEach(nodes::awaitReady));
        return nodes.awaitLeader(nodes.nodes());
    }

    int anyFollower(Random random) {
        var followers = nodes.others(awaitLeader());
        return followers.get(random.nextInt(followers.size()));
    }

    void start(int node) {
        nodes.launch(node);
        run.awaitPatiently(() -> nodes.awaitReady(node));
    }

    /// Follows the manual. The clients are not told that their file has changed.
    void rotateCa() throws IOException {
        bell("ca rotate --prepare");
        var both = bell("ca show") + "\n";
        Files.writeString(caFile, both);
        nodes.trust(both);
        bell("ca rotate");
    }

    /// Starts a node with an empty data directory.
    void join(int node) throws IOException {
        Directories.delete(nodes.directory(node));
        var token = Files.writeString(dir.resolve("token"),
                bell("invite --once").lines().toList().getLast());
        var joining = nodes.join(node, "n" + node, "--token-file", token.toString());
        Await.within(SoakRun.TIMEOUT, joining::text,
                () -> joining.text().contains("n" + node + " has caught up"));
        run.awaitPatiently(() -> nodes.admit(node));
    }

    /// A removal is refused while another change of the membership is under way, so this repeats it.
    void remove(int node) {
        nodes.dismiss(node);
        var said = new StringBuilder();
        Await.within(SoakRun.TIMEOUT, said::toString, () -> {
            said.append(Typed.run(asAdmin("remove n" + node))).append('\n');
            return hasMembers(
                    rows -> rows.stream().noneMatch(row -> row.name().equals("n" + node)));
        });
    }

    void awaitVoters() {
        Await.within(SoakRun.TIMEOUT, () -> VOTERS + " voters", () -> hasMembers(
                rows -> rows.size() == VOTERS && rows.stream().allMatch(ClusterStatus.Row::voter)));
    }

    private boolean hasMembers(Predicate<List<ClusterStatus.Row>> expected) {
        try {
            return expected.test(nodes.status(nodes.awaitLeader(nodes.nodes())).members());
        } catch (IOException | Failure notNow) {
            return false;
        }
    }

    /// Makes a new cluster of a node that does not run.
    void recover(int survivor) {
        Typed.run(Exit.OK, "recover", "--force", "--dir", nodes.directory(survivor).toString());
        start(survivor);
    }
}
