package org.bellwether.tests.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Machines;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Builds the packages, and uses them as `docs/installing.md` says. Their nodes run with the Java runtime of the package, and a jar
/// that must contain all classes and files that are looked up by name.
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PackageTest {
    private static final Pattern BLOCK = Pattern
            .compile(
                    "(?s)<!-- untested: PackageTest types it on ([a-z ]+) -->\\s+```sh\\n(.*?)```");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^):#]+)(?:#[^)]*)?\\)");
    private static final Pattern PASSWORD = Pattern.compile("password ([a-z2-7]{26})");
    private static final String MANUAL = "/usr/share/doc/bellwether";
    private static final String CONFIGURATION = "/etc/bellwether/bellwether.conf";
    private static final int NEW_MACHINE = 4;
    private static final int CLIENT = 5;

    @TempDir
    private static Path packages;

    @BeforeAll
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    static void build() throws Exception {
        if (Terminal.has("buildah")) {
            run("packaging/build", "tar", "deb", "image");
        } else {
            assertContains("left out the image: buildah is needed", run("packaging/build"));
        }
    }

    private static Path built(String ending) throws IOException {
        try (var files = Files.list(packages)) {
            return files.filter(file -> file.toString().endsWith(ending)).findFirst().orElseThrow();
        }
    }

    private static Path deb() throws IOException {
        assumeTrue(Terminal.has("dpkg-deb"), "not run: it needs dpkg-deb");
        return built(".deb");
    }

    @Test
    void clusterRunsFromTheArchive_inAFolderWithSpaces(@TempDir Path dir) throws Exception {
        var folder = Files.createDirectory(dir.resolve("my apps"));
        run("tar", "-C", folder.toString(), "--strip-components", "1", "-xzf",
                built(".tar.gz").toString());
        expectManual(folder, "/opt/bellwether");
        expectShellSupport(folder);
        var bell = folder.resolve("bin/bell").toString();
        int port = Ports.row(30);
        var http = "127.0.0.1:" + port;
        try (var cluster = BellProcess.startAs(List.of("env", "JAVA_TOOL_OPTIONS=-Xms600m",
                "BELLWETHER_MEMORY_LIMIT=1 GiB", bell), "dev", "--dir", folder + "/my data",
                "--http-port", "" + port, "--peer-port", "" + (port + 5), "--resp-port",
                "" + (port + 10))) {
            cluster.awaitLine("ready");
            assertContains("created at revision",
                    run(bell, "put", "k", "v", "--node", http, "--timeout", "60s"));
            assertEquals("v", run(bell, "get", "k", "--node", http, "--timeout", "60s"));
            assertContains("-XX:AOTCache=" + folder,
                    cluster.children().getFirst().info().commandLine().orElseThrow());
        }
    }

    /// The emulated CPU lacks AVX, and the node would crash in code that its builder has cached.
    @Test
    void archiveRunsOnAnOlderCpu(@TempDir Path dir) throws Exception {
        assumeTrue(Terminal.has("qemu-x86_64") && System.getProperty("os.arch").equals("amd64"),
                "not run: it needs x86-64 and qemu-user");
        run("tar", "-C", dir.toString(), "--strip-components", "1", "-xzf",
                built(".tar.gz").toString());
        int port = Ports.row(2);
        try (var node = BellProcess.startAs(List.of("env", "-C", dir + "/lib", "qemu-x86_64",
                "-cpu", "Westmere,check=off", "runtime/bin/java", "@node.flags", "-Xmx512m",
                "-XX:AOTMode=on", "-XX:AOTCache=bell.aot", "-jar", dir + "/lib/bell.jar"), "serve",
                "--new", "--dir", "data", "--http", "127.0.0.1:" + port, "--peer",
                "127.0.0.1:" + (port + 1))) {
            Await.within(Duration.ofMinutes(10), node::text,
                    () -> !node.isAlive() || node.text().contains("serving"));
            assertTrue(node.isAlive(), node::text);
            assertContains("created at revision", run(dir + "/bin/bell", "put", "k", "v", "--node",
                    "127.0.0.1:" + port, "--timeout", "60s"));
        }
    }

    /// Docker's classic image store reads only the first format.
    @ParameterizedTest
    @ValueSource(strings = {"docker-archive", "oci-archive"})
    void imageFileHasBothFormats(String format, @TempDir Path dir) throws Exception {
        assumeTrue(Terminal.has("buildah"), "not run: it needs buildah");
        var buildah = "buildah --storage-driver vfs --root '%1$s/store' --runroot '%1$s/run' "
                .formatted(dir);
        assertContains("localhost/bellwether ", run("sh", "-ec", buildah + "pull -q \"$0\"; "
                + buildah + "images; " + buildah + "rmi --all", format + ":" + built(".oci.tar")));
    }

    @Test
    void scannerFindsTheJavaRuntimeAndTheDebianPackagesOfTheImage() throws Exception {
        var syft = System.getenv("TEST_SYFT");
        assumeTrue(syft != null, "not run: set TEST_SYFT to the path of syft");
        var found = run("env", "SYFT_CHECK_FOR_APP_UPDATE=false", syft, "scan", "--quiet",
                "--output", "purls", "oci-archive:" + built(".oci.tar"));
        assertContains("/openjdk@" + System.getProperty("java.version"), found);
        for (var name : List.of("bash", "busybox", "libc6", "zlib1g")) {
            var url = Pattern.compile("pkg:deb/debian/" + name + "@\\S+distro=debian-\\d+");
            assertTrue(url.matcher(found).find(), () -> name + " is not in " + found);
        }
    }

    @Test
    void packageHasRocksDbForOneCpu(@TempDir Path dir) throws Exception {
        run("tar", "-C", dir.toString(), "--strip-components", "1", "-xzf",
                built(".tar.gz").toString());
        try (var jar = new ZipFile(dir.resolve("lib/bell.jar").toFile())) {
            assertEquals(1,
                    jar.stream().filter(file -> file.getName().startsWith("librocksdb")).count());
        }
    }

    @Test
    void debianPackageNamesItsGlibc() throws Exception {
        assertContains("libc6 (>= 2.", run("dpkg-deb", "--field", deb().toString(), "Depends"));
    }

    @Test
    void debianPackageHasTheManual_andKeepsOnlyARemovedNodeStopped(@TempDir Path dir)
            throws Exception {
        run("dpkg-deb", "--extract", deb().toString(), dir.toString());
        expectManual(Path.of(dir + MANUAL), MANUAL);
        expectShellSupport(dir.resolve("usr"));
        var unit = Files.readString(dir.resolve("lib/systemd/system/bellwether.service"));
        assertContains("\nRestartPreventExitStatus=" + Exit.REMOVED + "\n", unit);
        var pages = Pattern.compile("file://(\\S+)").matcher(unit).results().toList();
        assertFalse(pages.isEmpty());
        pages.forEach(page -> assertTrue(Files.isRegularFile(Path.of(dir + page.group(1))),
                page.group()));
    }

    private static void expectShellSupport(Path prefix) throws Exception {
        assertContains("--memory-limit",
                Files.readString(prefix.resolve("share/bash-completion/completions/bell")));
        assertContains(".TH BELL-SERVE 1", run("zcat", prefix + "/share/man/man1/bell-serve.1.gz"));
    }

    /// @param installed where the folder is on a user's machine
    private static void expectManual(Path folder, String installed) throws IOException {
        for (var file : List.of("README.md", "docs/monitoring.md",
                "packaging/monitoring/dashboard.json", "packaging/monitoring/prometheus.yml"))
            assertTrue(Files.isRegularFile(folder.resolve(file)), file);
        for (var page : List.of("README.md", "docs/quick-start.md")) {
            assertEquals(List.of(), Files.readAllLines(folder.resolve(page)).stream()
                    .filter(line -> line.contains("./bell") || line.contains("JDK 25")).toList());
        }
        try (var files = Files.walk(folder)) {
            for (var page : files.filter(file -> file.toString().endsWith(".md")
                    && !file.startsWith(folder.resolve("lib"))).toList()) {
                LINK.matcher(Files.readString(page)).results().forEach(link -> assertTrue(
                        Files.exists(page.resolveSibling(link.group(1))),
                        page + ": " + link.group()));
            }
        }
        var runbooks = Files.readAllLines(folder.resolve("packaging/monitoring/alerts.yml"))
                .stream()
                .filter(line -> line.contains("runbook_url:")).toList();
        assertFalse(runbooks.isEmpty());
        runbooks.forEach(
                line -> assertContains(" file://" + installed + "/docs/monitoring.md#", line));
    }

    @Test
    void manualTakesThreeMachinesToASecureCluster(@TempDir Path dir) throws Exception {
        assumeTrue(Terminal.has("redis-cli"), "not run: it needs redis-cli");
        try (var machines = debianMachines(dir, CLIENT)) {
            var password = "";
            var blocks = BLOCK.matcher(Files.readString(Path.of("../docs/installing.md"))
                    .replace("10.0.0.", "10.77.0.")).results().toList();
            machines.type(NEW_MACHINE, blocks.getFirst().group(2).replace("amd64", "*"));
            for (var block : blocks) {
                var lines = block.group(2).replace("amd64", "*");
                switch (block.group(1)) {
                    case "each machine" -> typeOnEach(machines, lines);
                    case "the new machine" -> machines.type(NEW_MACHINE, lines);
                    case "the first machine" -> {
                        var printed = PASSWORD.matcher(typeOnFirst(machines, lines));
                        if (printed.find()) password = printed.group(1);
                    }
                    case "the client" -> assertContains("OK", machines.type(CLIENT,
                            "cp ../machine1/ca.pem .; echo " + password + " | " + lines));
                    default -> throw new AssertionError(block.group());
                }
            }
            machines.service(NEW_MACHINE).awaitLine("n4 has caught up");
            machines.service(1).close();
            assertEquals("hello", machines.type(NEW_MACHINE, "bell get greeting"));

            var link = "/etc/systemd/system/multi-user.target.wants/bellwether.service";
            machines.type(1, "test -L " + link + "; apt purge -y bellwether; test ! -L " + link
                    + "; test ! -e " + CONFIGURATION + "; test -d /var/lib/bellwether/log");
        }
    }

    private static DebianMachines debianMachines(Path dir, int count) throws Exception {
        assumeTrue(Stream.of("apt", "systemctl", "setpriv").allMatch(Terminal::has),
                "not run: it needs Debian with the programs of systemd");
        return new DebianMachines(dir, count, deb());
    }

    private static void typeOnEach(DebianMachines machines, String lines) throws Exception {
        for (int machine = 1; machine <= 3; machine++) {
            machines.type(machine, lines.replace("listen = " + Machines.address(1),
                    "listen = " + Machines.address(machine)));
        }
    }

    /// The reader waits before `bell init` and after it, as the page says.
    private static String typeOnFirst(DebianMachines machines, String lines) throws Exception {
        var init = "sudo bell init --drop-in\n";
        if (!lines.startsWith(init)) return machines.type(1, lines);
        for (int machine = 1; machine <= 3; machine++) {
            var service = machines.service(machine);
            Await.until(service::text, () -> service.text().contains("waiting for a cluster"));
        }
        // A busy node may answer too late.
        var said = machines.type(1, "until " + init.strip() + "; do [ $SECONDS -lt 180 ]; done");
        assertContains("user admin, password ", said);
        machines.type(1,
                "until [[ $(bell status) = *'3 of 3 voters are up'* ]]; do [ $SECONDS -lt 180 ]; done");
        return machines.type(1, lines.substring(init.length()));
    }

    /// The shipped file creates no cluster by itself. Its three choices exclude each other.
    @Test
    void configurationWorksWhenItsCommentsAreFollowed(@TempDir Path dir) throws Exception {
        try (var machines = debianMachines(dir, 2)) {
            var start = "systemctl enable --now bellwether";
            for (int machine = 1; machine <= 2; machine++)
                machines.type(machine, "dpkg -i *.deb");
            machines.type(1, "systemd-analyze verify bellwether.service; " + start);
            assertEquals(Exit.USAGE, machines.service(1).awaitExit());
            assertContains("there is no node in", machines.service(1).text());

            machines.type(2, choose("C", 2) + start);
            machines.service(2).awaitLine("serving n1 on https://");
            machines.type(2, "bell invite > ../token");
            machines.type(1, "cp ../token /etc/bellwether/; " + choose("B", 1) + start);
            machines.service(1).awaitLine("n2 has caught up");
        }
    }

    /// Returns the command that removes the `#` from `listen`, and from the options of one paragraph.
    private static String choose(String paragraph, int machine) {
        return "sed -i -E '/^# %s\\./,/^$/ s/^#([a-z])/\\1/; s/10\\.0\\.0\\./10.77.0./g; s/^#listen.*/listen = %s/' %s; "
                .formatted(paragraph, Machines.address(machine), CONFIGURATION);
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private static String run(String... command) throws Exception {
        return Packages.run(packages, command);
    }
}
