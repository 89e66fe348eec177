package org.bellwether.tests.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.tests.manual.ManualPage.Step;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Types every command of the manual, in the order in which a reader meets it, with other ports.
@Timeout(600)
class ManualTest {
    private static final Path ROOT = Path.of("..");
    /// With the cluster that the README starts.
    private static final String[] FIRST_HOUR = {"README.md", "docs/quick-start.md",
            "docs/command-line.md", "docs/http.md", "docs/reference/http-admin.md",
            "docs/redis-compatibility.md", "docs/scripts.md", "docs/monitoring.md",
            "docs/coordination.md", "docs/records.md", "docs/coming-from-etcd.md", "docs/cache.md",
            "docs/redelivery.md"};
    /// With nodes of their own.
    private static final String[] OPERATION = {"docs/running-nodes.md", "docs/upgrading.md",
            "docs/membership.md", "docs/backup-and-repair.md", "docs/disaster-recovery.md"};
    private static final String SECURITY = "docs/security.md";
    /// Each has a test of its own, with a secure cluster.
    private static final Set<String> GUIDES = Set.of("docs/moving.md", "docs/rdb-files.md",
            "docs/one-address.md", "docs/job-queues.md", "docs/sharing.md");
    private static final Pattern STATUS = Pattern.compile("^curl -i .* # (\\d{3})\\b.*");

    @Test
    @Tag("long")
    void commandsOfTheManualWorkInTheirOrder(@TempDir Path dir) throws IOException {
        followAll(dir, FIRST_HOUR);
    }

    @Test
    @Tag("long")
    void commandsForOperatorsWorkInTheirOrder(@TempDir Path dir) throws IOException {
        followAll(dir, OPERATION);
    }

    @Test
    @Tag("long")
    void commandsForSecurityWorkInTheirOrder(@TempDir Path dir) throws IOException {
        followAll(dir, SECURITY);
    }

    @Test
    @Tag("long")
    void jsonLinesAreDumpedAndLoaded(@TempDir Path dir) throws IOException {
        var page = ROOT.resolve("docs/rdb-files.md");
        try (var terminal = new Terminal(dir)) {
            terminal.type("bell dev --nodes 1");
            for (var command : ManualPage.block(page, "sh", "users.jsonl").lines().toList()) {
                var said = terminal.type(command);
                assertEquals(0, said.exitCode(), command + "\n" + said.text());
            }
            var revision = "revision\":\\d+";
            assertEquals(ManualPage.block(page, "json", "user/ann").replaceAll(revision, ""),
                    Files.readString(dir.resolve("users.jsonl")).replaceAll(revision, ""));
            assertEquals("{\"plan\":\"pro\"}", terminal.type("bell get user/ann").text());
        }
    }

    private static void followAll(Path dir, String... pages) throws IOException {
        assumeTrue(Terminal.has("curl") && Terminal.has("redis-cli") && Terminal.has("etcdctl"),
                "curl, redis-cli and etcdctl are not on the PATH");
        Files.copy(ROOT.resolve("README.md"), dir.resolve("README.md"));
        try (var terminal = new Terminal(dir)) {
            for (var page : pages)
                follow(page, terminal);
        }
    }

    /// A page with commands must be in one of the lists above, or say why its commands are not tested.
    @Test
    void allPagesAreFollowed() throws IOException {
        var followed = Set.copyOf(Arrays.asList(FIRST_HOUR));
        var unknown = new TreeSet<String>();
        try (var pages = Files.walk(ROOT.resolve("docs"))) {
            for (var page : pages.filter(each -> each.toString().endsWith(".md")).toList()) {
                var name = ROOT.relativize(page).toString();
                boolean known = followed.contains(name) || name.equals(SECURITY)
                        || GUIDES.contains(name)
                        || Arrays.asList(OPERATION).contains(name);
                if (!known && !ManualPage.read(page).steps().isEmpty()) unknown.add(name);
            }
        }
        assertEquals(Set.of(), unknown);
    }

    private static void follow(String page, Terminal terminal) throws IOException {
        for (var step : ManualPage.read(ROOT.resolve(page)).steps()) {
            if (step.stops()) terminal.stopNodes();
            var said = terminal.type(step.command());
            var where = page + ": " + step.command() + "\n" + said.text();
            assertEquals(0, said.exitCode(), where);
            expectOutput(step, said.text(), terminal, where);
        }
    }

    private static void expectOutput(Step step, String said, Terminal terminal, String where) {
        var status = STATUS.matcher(step.command());
        if (status.matches()) assertTrue(said.contains("HTTP/1.1 " + status.group(1)), where);
        if (step.output().isEmpty()) return;
        var shown = Arrays.stream(terminal.withOwnPorts(step.output()).strip().split("…", -1))
                .map(Pattern::quote).toList();
        assertTrue(said.strip().matches("(?s)" + String.join(".*", shown)), where);
    }
}
