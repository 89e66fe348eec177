package org.bellwether.tests.redis;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.BellProgram;
import org.bellwether.tests.harness.Machines;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.tests.manual.ManualPage;

/// The setting of the guides: a secure cluster on three machines, and a fourth machine for the
/// application, on which `bellwether.example.org` has the addresses of all nodes.
///
/// Blocks of a page run as they stand, except for the network of the machines and for
/// `/etc/haproxy`, which is the directory of the test.
final class GuideCluster implements AutoCloseable {
    static final Path ONE_ADDRESS = Path.of("../docs/one-address.md");
    static final List<Integer> NODES = List.of(1, 2, 3);
    private static final int APPLICATION = 4;

    private final Path dir;
    private final Machines machines;
    private final Map<Integer, BellProcess> nodes = new HashMap<>();
    private final Map<String, String> passwords = new HashMap<>();
    private final List<BellProcess> programs = new ArrayList<>();

    GuideCluster(Path dir) throws IOException, InterruptedException {
        this.dir = dir;
        machines = new Machines(dir, APPLICATION);
        Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost\n" + NODES.stream()
                .map(node -> Machines.address(node) + " bellwether.example.org\n")
                .collect(Collectors.joining()));
    }

    void create() {
        var first = serve(1, "bell serve --new --drop-in --listen " + Machines.address(1));
        first.awaitLine("serving");
        passwords.put("admin", machines.firstPassword(1));
        var join = machines.joinCommand(1, first);
        serve(2, join).awaitLine("n2 has caught up");
        serve(3, join).awaitLine("n3 has caught up");
        Await.until("three voters",
                () -> type(1, "bell status --json || true").split("\"voter\": ?true",
                        -1).length == 4);
        type(1, "bell ca show > ca.pem");
    }

    private BellProcess serve(int node, String line) {
        var process = machines.start(node, line);
        nodes.put(node, process);
        return process;
    }

    /// Starts a `bell` command on the machine of a node.
    BellProcess startOnNode(int node, String line) {
        return machines.start(node, line);
    }

    private static String lastWord(String text) {
        return text.replaceAll("(?s).* ", "");
    }

    /// Types a command that must succeed on the machine of a node, and returns its output.
    String type(int node, String command) {
        try {
            return machines.shell(node,
                    "cd '%s'; bell() { %s \"$@\" --timeout 60s; }; %s".formatted(dir,
                            BellProgram.inShell(), command));
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
    }

    /// Types all commands of a page on the first machine, and keeps the passwords of new users.
    void follow(Path page) throws IOException {
        for (var step : ManualPage.read(page).steps()) {
            var said = type(1, step.command());
            if (step.command().startsWith("bell user add "))
                passwords.put(step.command().split(" ", -1)[3], lastWord(said));
        }
    }

    /// Returns a block of a page with the addresses of this cluster.
    String block(Path page, String language, String part) throws IOException {
        return ManualPage.block(page, language, part)
                .replaceAll("10\\.0\\.0\\.", Machines.address(0).replaceFirst("0$", ""))
                .replace("/etc/haproxy", dir.toString());
    }

    /// Writes a file into the directory in which programs run, and returns its path.
    String save(String name, String text) throws IOException {
        return Files.writeString(dir.resolve(name), text).toString();
    }

    /// Starts a program on the machine of the application, with the password of a user.
    BellProcess start(String user, List<String> command, String... args) {
        var before = Stream.of("unshare", "-m", "sh", "-c",
                "cd \"$0\" && mount --bind hosts /etc/hosts && exec \"$@\"", dir.toString(), "env",
                "BELLWETHER_PASSWORD=" + requireNonNull(passwords.get(user)));
        var program = BellProcess.startAs(
                Stream.of(machines.on(APPLICATION).stream(), before, command.stream())
                        .flatMap(words -> words).toList(),
                args);
        programs.add(program);
        return program;
    }

    void startHaProxy() throws IOException {
        assumeTrue(Terminal.has("haproxy"), "haproxy is not on the PATH");
        start("admin", List.of("haproxy", "-db", "-f"),
                save("haproxy.cfg", block(ONE_ADDRESS, "haproxy", "")));
        awaitPort(6379);
    }

    /// Waits until a program listens on the machine of the application.
    void awaitPort(int port) {
        Await.until("port " + port, () -> !type(APPLICATION, "ss -Hltn sport " + port).isEmpty());
    }

    void makeLeader(int node) {
        Await.until("n" + node + " to lead", () -> type(node, "bell transfer n" + node + " || true")
                .contains("n" + node + " leads"));
    }

    void kill(int node) {
        requireNonNull(nodes.get(node)).close();
    }

    void restart(int node) {
        serve(node, "bell serve").awaitLine("serving");
    }

    /// Like a loss of power, this closes no connection.
    void unplug(int node) {
        type(node, "ip link set eth0 down");
    }

    void plugIn(int node) {
        type(node, "ip link set eth0 up");
    }

    void stopScripts() {
        programs.forEach(BellProcess::close);
        programs.clear();
    }

    @Override
    public void close() {
        stopScripts();
        machines.close();
    }
}
