package org.bellwether.tests.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.testing.TestHttp;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Test;

/// The pages of the cluster and of its load.
class ClusterPagesTest extends InBrowser {
    private static final String VERDICT = ".verdict";

    private static String row(String node) {
        return "li[aria-label=" + node + "]";
    }

    private String leader() {
        var name = new String[1];
        Await.until("a leader in the picture", () -> {
            name[0] = browser
                    .evaluate("document.querySelector('.picture .leader text')?.textContent ?? ''");
            return !name[0].isEmpty();
        });
        return name[0];
    }

    @Test
    void theFirstMinute_aClickEndsTheLeader_andThePageOutlivesItsOwnNode() throws Exception {
        int ports = Ports.row(20);
        try (var dev = BellProcess.start("dev", "--dir=" + dir.resolve("dev"),
                "--http-port=" + ports,
                "--peer-port=" + (ports + 3), "--resp-port=" + (ports + 6))) {
            var url = dev.awaitLine("console: ").substring("console: ".length());
            browser.open(url);
            browser.await(VERDICT, "The cluster is healthy. 1 node can fail without an outage.");
            browser.click("main", "Test load");
            Await.until("some writes",
                    () -> browser.text("main").matches("(?s).*[0-9]{3} writes to console-load/.*"));

            var first = leader();
            browser.click(row(first), "Pause");
            browser.await(VERDICT, first + " is down. Writes stop if one more voter fails.");
            assertNotEquals(first, leader());
            browser.await(".timeline", leader() + " leads in term");
            lookAt("failover");
            browser.click(row(first), "Resume");
            browser.await(VERDICT, "The cluster is healthy.");

            browser.click(row("n1"), "Kill");
            browser.await(VERDICT, "n1 is down.");
            browser.click(row("n1"), "Start");
            browser.await(VERDICT, "The cluster is healthy.");
            browser.await(".timeline", "term");
            lookAt("cluster");

            // Only pages of the nodes may use the controls.
            var controls = browser
                    .evaluate("fetch('/ui/dev.json').then(r => r.json()).then(j => j.controls)");
            var request = TestHttp.request("POST", URI.create(controls + "/nodes/n1/kill"), "")
                    .header("Origin", "http://127.0.0.1:1");
            assertEquals(403, TestHttp.once(request).statusCode());
        }
    }

    @Test
    void anOperatorMovesLeadership_takesABackup_andRemovesADeadNode() throws Exception {
        try (var cluster = TestCluster.withRedis(dir)) {
            int leader = cluster.awaitLeader(cluster.nodes());
            int other = cluster.others(leader).getFirst();
            browser.open("http://" + cluster.http(leader) + "/ui");
            browser.await(VERDICT, "The cluster is healthy.");
            browser.await(row("n" + other), "version ");
            assertFalse(browser.text("main").contains("Kill"));

            browser.click(row("n" + other), "Make leader");
            confirm("Transfer leadership");
            browser.await(row("n" + other) + " .tag", "leader");

            browser.click("main", "Take a backup");
            browser.fill("to", Files.createDirectory(dir.resolve("backups")).toString());
            confirm("Enable backups");
            browser.await("main", "The last verified backup is");
            browser.click("main", "Take a backup");
            confirm("Take a backup");

            browser.click("main", "Invite a node");
            browser.click("dialog", "Show the command");
            browser.await("dialog", "bell serve --join");
            browser.press("Escape");

            cluster.kill(other);
            browser.await(VERDICT, "n" + other + " is down.");
            browser.click(row("n" + other), "Remove");
            confirm("Remove");
            browser.await(VERDICT, "All nodes are up, but the cluster tolerates no failure.");

            cluster.kill(leader);
            browser.await(VERDICT, "The node is not responding.");
        }
    }

    @Test
    void zonesQueuesAndRedeliveredJobsAreShown() throws Exception {
        var panel = "[aria-label=Queues]";
        try (var cluster = TestCluster.withRedis(dir, "--zone", "west-1")) {
            int leader = cluster.awaitLeader(cluster.nodes());
            int other = cluster.others(leader).getFirst();
            browser.open("http://" + cluster.http(leader) + "/ui");
            browser.await(row("n" + other), "zone west-1");
            browser.await(panel, "Redelivery is off.");

            try (var worker = connect(cluster.resp(other))) {
                worker.configSet("redeliver-prefixes", "queue:");
                worker.lpush("queue:mail", "job");
                worker.brpop(0, "queue:mail");
                cluster.kill(other);
            }
            browser.await(panel, "Redelivery is on for queue:");
            cluster.start(other);
            browser.await(panel, " ago\t1\tlist");

            try (var worker = connect(cluster.resp(leader))) {
                for (var name : List.of("default", "tokens", "<img src=x>", "\0\377",
                        "long".repeat(50))) {
                    var key = name.getBytes(ISO_8859_1);
                    for (int job = 0; job < 20; job++) {
                        worker.lpush(key, key, key);
                        worker.rpop(key);
                    }
                }
                worker.configSet("redeliver-exclude", "tokens");
                browser.await(panel, "A node failure can lose jobs of 4 busy queues.");
                for (var name : List.of("<img src=x>", "\\x00\\xff", "long…"))
                    browser.await(panel, name + "\t20");
                lookAt("queues", panel);
                worker.configSet("redeliver-all", "yes");
                browser.await(panel, "Redelivery is on for all queues, except tokens");
            }
        }
    }

    @Test
    void theLoadOfAnotherNode() throws Exception {
        try (var cluster = TestCluster.steadyWithRedis(dir)) {
            cluster.awaitLeader(cluster.nodes());
            browser.open("http://" + cluster.http(1) + "/ui#/load");
            browser.click("main", "n2");
            try (var redis = connect(cluster.resp(2))) {
                redis.clientSetname("<b>worker</b>");
                redis.configSet("slowlog-log-slower-than", "0");
                browser.click("main", "Sample for 3 s");
                Await.until(() -> "the load in:\n" + browser.text("main"), () -> {
                    redis.incr("counter");
                    redis.get("counter");
                    return browser.text("main").contains("counter\t0")
                            && browser.text(".u-legend").matches("(?s).*writes\\s*[1-9].*");
                });
                browser.await("main", "<b>worker</b>");
                browser.await("main", "INCR counter");
                lookAt("load");
            }
        }
    }
}
