package org.bellwether.tests.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.server.LocalServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(180)
class FeedCommandTest {
    @TempDir
    Path dir;

    private static String bell(int exit, Address node, String line) {
        return Typed.run(exit, (line + " --timeout 30s --node " + node).split(" ", -1));
    }

    @Test
    void consumerResumesOnAnotherNode() throws Exception {
        try (var nodes = new LocalServers(dir)) {
            nodes.startCluster(2);
            var first = nodes.http(1);
            var second = nodes.http(2);
            bell(Exit.OK, second, "feed create search a/ b/ --max-size 2m");
            for (var key : List.of("a/1", "other", "b/1"))
                bell(Exit.OK, first, "put " + key + " x");

            assertEquals("1\tput\ta/1\tx", bell(Exit.OK, first, "feed read search --count 1"));
            assertMatches("feed search is .* behind: 2 changes, 0.0 MiB of 2.0 MiB",
                    bell(Exit.OK, first, "status"));
            assertMatches("bellwether_feed_backlog_changes\\{feed=\"search\"} 2",
                    get(first, "/metrics"));
            assertEquals("1\tput\ta/1\tx",
                    bell(Exit.OK, first, "feed read search --ack --count 1"));
            assertEquals("3\tput\tb/1\tx", bell(Exit.OK, second, "feed read search --count 1"));
            bell(Exit.OK, second, "feed ack search 3");
            assertMatches("search +3 +0 .* a/ b/", bell(Exit.OK, second, "feed list"));
            bell(Exit.OK, second, "feed delete search");
            assertMatches("no feed", bell(Exit.NO, second, "feed read search"));
        }
    }

    @Test
    void afterARestoreTheConsumerMustResync_whetherOrNotItHasAPosition() throws Exception {
        try (var nodes = new LocalServers(dir)) {
            nodes.startCluster(1);
            var node = nodes.http(1);
            bell(Exit.OK, node, "feed create search a/");
            bell(Exit.OK, node, "put a/saved x");
            bell(Exit.OK, node, "backup " + dir.resolve("backup"));
            bell(Exit.OK, node, "put a/lost x");
            assertEquals("1\tput\ta/saved\tx\n2\tput\ta/lost\tx",
                    bell(Exit.OK, node, "feed read search --ack --count 2"));
        }

        try (var nodes = new LocalServers(dir.resolve("restored"))) {
            var node = nodes.http(1);
            Typed.run(Exit.OK, "restore", dir + "/backup", "--dir", nodes.directory(1).toString(),
                    "--http", node.toString(), "--peer", nodes.peer(1).toString());
            try (var _ = LocalServers.startExisting(nodes.config(1))) {
                bell(Exit.OK, node, "put a/listed x");
                assertMatches("resync", bell(Exit.NO, node, "feed read search --count 1"));
                assertMatches("\"event\":\"resync\"",
                        get(node, "/v1/feeds/search/changes?after=2"));
                // An acknowledgement that was meant for the lost cluster hides nothing.
                bell(Exit.OK, node, "feed ack search 2");
                var resync = bell(Exit.NO, node, "feed read search --count 1");
                assertMatches("warning: feed search has lost", bell(Exit.OK, node, "status"));

                bell(Exit.OK, node, "put a/during y");
                bell(Exit.OK, node, resync.replaceAll("(?s).*`bell (.*)`.*", "$1"));
                bell(Exit.OK, node, "put a/after z");
                assertMatches("^\\d+\tput\ta/during\ty\n\\d+\tput\ta/after\tz$",
                        bell(Exit.OK, node, "feed read search --count 2"));
            }
        }
    }

    private static String get(Address node, String path) {
        return new NodeClient(List.of(node), Duration.ofSeconds(30)).ask(NodeClient.Call.get(path))
                .text();
    }

    private static void assertMatches(String pattern, String text) {
        assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
    }
}
