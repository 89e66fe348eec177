package org.bellwether.tests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Machines for a test: network namespaces with the addresses 10.77.0.1 and so on, on one bridge. They are inside a user
/// namespace, so they need no privileges, and reach nothing else. Each machine has a data directory of its own.
public final class Machines implements AutoCloseable {
    /// Lets a machine change its system directories, in memory and unseen by others.
    private static final String OWN_SYSTEM = """
            set -e
            mount -t tmpfs changes /run
            for folder in /etc /usr /var /lib; do
              [ ! -L $folder ] || continue
              mkdir -p /run/changes$folder/upper /run/changes$folder/work
              mount -t overlay system $folder \\
                -o lowerdir=$folder,upperdir=/run/changes$folder/upper,workdir=/run/changes$folder/work
            done
            """;

    private final Path dir;
    private final boolean haveOwnSystems;
    /// The first has the bridge. Each ends when the process of the test does.
    private final List<Process> namespaces = new ArrayList<>();
    private final List<BellProcess> started = new ArrayList<>();

    /// Skips the test if this machine does not allow it.
    public Machines(Path dir, int count) throws IOException, InterruptedException {
        this(dir, count, false);
    }

    /// Returns machines on which packages can be installed, and users added. That needs the real root, so other users skip the test.
    public static Machines withOwnSystems(Path dir, int count)
            throws IOException, InterruptedException {
        return new Machines(dir, count, true);
    }

    private Machines(Path dir, int count, boolean haveOwnSystems)
            throws IOException, InterruptedException {
        this.dir = dir;
        this.haveOwnSystems = haveOwnSystems;
        var first = haveOwnSystems ? "-mn" : "-Urn";
        assumeTrue(Stream.of("unshare", "nsenter", "ip").allMatch(Terminal::has)
                && new ProcessBuilder("unshare", first, "ip", "link", "add", "type", "veth")
                        .start()
                        .waitFor() == 0,
                "not run: it needs network namespaces, and the programs unshare, nsenter and ip");
        hold(List.of("unshare", first));
        shell(0, "ip link add net type bridge && ip link set net up");
        for (int machine = 1; machine <= count; machine++) {
            hold(Stream.concat(on(0).stream(), Stream.of("unshare", haveOwnSystems ? "-mn" : "-n"))
                    .toList());
            shell(0, "ip link add to%d type veth peer name eth0 netns %d && ip link set to%1$d master net up"
                    .formatted(machine, namespaces.getLast().pid()));
            shell(machine, "ip link set lo up && ip addr add " + address(machine)
                    + "/24 dev eth0 && ip link set eth0 up");
            if (haveOwnSystems) shell(machine, OWN_SYSTEM);
        }
    }

    private void hold(List<String> unshare) throws IOException {
        var command = new ArrayList<>(unshare);
        command.addAll(List.of("sh", "-c", "echo; exec cat"));
        var holder = new ProcessBuilder(command).start();
        namespaces.add(holder);
        assertEquals('\n', holder.getInputStream().read());
    }

    public static String address(int machine) {
        return "10.77.0." + machine;
    }

    public Path directory(int machine) {
        return dir.resolve("machine" + machine);
    }

    /// Returns the password of `admin` that `bell serve --new` has saved.
    public String firstPassword(int machine) {
        try {
            return Files.readString(directory(machine).resolve("admin.password")).strip();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Returns the command that `bell serve --new` has printed, with the path of its token's file.
    public String joinCommand(int machine, BellProcess first) {
        return first.awaitLine("    bell serve --join").replace("join.token",
                directory(machine).resolve("join.token").toString());
    }

    /// Returns the words that run a program on this machine.
    public List<String> on(int machine) {
        var pid = Long.toString(namespaces.get(machine).pid());
        return haveOwnSystems
                ? List.of("nsenter", "-m", "-n", "-t", pid)
                : List.of("nsenter", "--preserve-credentials", "-U", "-n", "-t", pid, "env",
                        "BELLWETHER_DIR=" + directory(machine));
    }

    /// Like [#on], with the files of the host. It needs the real root.
    public List<String> inNetworkOf(int machine) {
        return List.of("nsenter", "-n", "-t", Long.toString(namespaces.get(machine).pid()));
    }

    /// Runs a script that must succeed, and returns its output.
    public String shell(int machine, String script) throws IOException, InterruptedException {
        var command = new ArrayList<>(on(machine));
        command.addAll(List.of("bash", "-c", script));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var said = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertEquals(0, process.waitFor(), script + ": " + said);
        return said;
    }

    /// Starts `bell`.
    ///
    /// @param line as a user types it, without quotes: variables or a program such as `faketime`, `bell`, and its arguments
    public BellProcess start(int machine, String line) {
        var words = List.of(line.strip().split(" +", -1));
        int bell = words.indexOf("bell");
        var process = BellProcess.startAsTyped(
                Stream.concat(on(machine).stream(), words.subList(0, bell).stream()).toList(),
                words.subList(bell + 1, words.size()));
        started.add(process);
        return process;
    }

    /// Starts a script that ends with the machines at the latest.
    public BellProcess startScript(int machine, String script) {
        var process = BellProcess.startAs(on(machine), "bash", "-c", script);
        started.add(process);
        return process;
    }

    /// Runs `bell` to its end, and returns its output.
    public String run(int exit, int machine, String line) {
        var process = start(machine, line);
        assertEquals(exit, process.awaitExit(), () -> line + ":\n" + process.text());
        return process.text();
    }

    @Override
    public void close() {
        started.forEach(BellProcess::close);
        namespaces.forEach(Process::destroyForcibly);
    }
}
