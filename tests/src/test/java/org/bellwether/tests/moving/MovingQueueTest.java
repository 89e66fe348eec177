package org.bellwether.tests.moving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.redis.ApplicationCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// BullMQ moves from Redis to the cluster while it works, and back.
@Tag("long")
@Timeout(600)
class MovingQueueTest {
    @Test
    void noJobIsLostOrDoneTwice(@TempDir Path dir) throws Exception {
        var command = ApplicationCluster.node("moving.js");
        try (var source = SourceServer.start(SourceServer.USUAL, dir);
                var cluster = new MovingCluster(dir);
                var redis = source.connect();
                var program = BellProcess.startAs(command, "" + source.port)) {
            awaitMoreJobs(program);
            cluster.follow(source.url());
            awaitMoreJobs(program);
            cluster.run(0, "import", "finish");
            program.type("" + cluster.resp().port());
            awaitMoreJobs(program);

            redis.replicaof(cluster.resp().host(), cluster.resp().port());
            Await.until(source::log,
                    () -> redis.info("replication").contains("master_link_status:up"));
            awaitMoreJobs(program);
            program.type("hold");
            program.awaitLine("held");
            cluster.awaitReplica();
            redis.replicaofNoOne();
            program.type("" + source.port);
            awaitMoreJobs(program);
            program.type("end");
            program.awaitLine("ended");

            assertEquals(jobs(program, "added "), jobs(program, "done "));
        }
    }

    private static List<String> jobs(BellProcess program, String word) {
        return program.lines().stream().filter(line -> line.startsWith(word))
                .map(line -> line.substring(word.length())).sorted().toList();
    }

    private static void awaitMoreJobs(BellProcess program) {
        int wanted = jobs(program, "done ").size() + 200;
        Await.until(program::text, () -> jobs(program, "done ").size() >= wanted);
    }
}
