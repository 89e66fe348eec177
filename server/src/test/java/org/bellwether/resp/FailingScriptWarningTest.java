package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.bellwether.server.LocalServers;
import org.bellwether.testing.Await;
import org.bellwether.testing.TestHttp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The status and the metrics of one node name the scripts that keep failing on another.
@Timeout(120)
class FailingScriptWarningTest {
    private static final String ENDLESS = "while true do end";
    private static final String LONG_KEY = "redis.call('set', string.rep('k', 10000), 1)";
    private static final String LIBRARY = """
            #!lua name=lib
            redis.register_function('hoard', function() return string.rep('x', 2^30) end)""";

    private static String page(LocalServers nodes, String path) throws Exception {
        return TestHttp.once(TestHttp.request("GET", nodes.http(1), path)).body();
    }

    @Test
    void eachKindOfLimitHasItsRemedy(@TempDir Path dir) throws Exception {
        try (var nodes = new LocalServers(dir)) {
            nodes.startCluster(2,
                    number -> nodes.inMemory(number).withScriptTime(Duration.ofMillis(200)));
            assertFalse(page(nodes, "/v1/cluster").contains("keeps failing"));
            var series = List.of("key=\"slow\",limit=\"time\"", "key=\"queued\",limit=\"time\"",
                    "key=\"long\",limit=\"fixed\"",
                    "key=\"large\",limit=\"memory\",script=\"hoard\"} 1");
            try (var client = new RespClient(nodes.resp(2))) {
                Await.until("the library",
                        () -> client.call("FUNCTION", "LOAD", "REPLACE", LIBRARY).equals("lib"));
                Await.until("the metrics", () -> {
                    client.call("EVAL", ENDLESS, "1", "slow");
                    client.say("MULTI");
                    client.call("EVAL", ENDLESS, "1", "queued");
                    client.say("EXEC");
                    client.call("EVAL", LONG_KEY, "1", "long");
                    client.say("FCALL hoard 1 large");
                    return series.stream().allMatch(page(nodes, "/metrics")::contains);
                });
            }
            var status = page(nodes, "/v1/cluster");
            for (var text : List.of("the script \\\"hoard\\\" on the key \\\"large\\\"",
                    "Raise --memory-limit", "Raise --script-time", "No option raises"))
                assertTrue(status.contains(text), status);
        }
    }
}
