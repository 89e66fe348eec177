package org.bellwether.tests.redis;

import static org.bellwether.tests.redis.ApplicationCluster.PROGRAMS;
import static org.bellwether.tests.redis.ApplicationCluster.PYTHON;
import static org.bellwether.tests.redis.ApplicationCluster.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.tests.harness.Terminal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the blocks of `docs/coming-from-redis.md`, from a real Redis and back to it.
@Tag("long")
@Timeout(600)
class CopyGuideTest {
    private static final Path PAGE = Path.of("../docs/coming-from-redis.md");

    @Test
    void keysGoInAndOutUnchanged_andThoseThatDoNotFitAreNamed(@TempDir Path dir) throws Exception {
        assumeTrue(Terminal.has("redis-server") && succeeds(PYTHON, "-c", "import redis"),
                "redis-server or python3-redis is not installed");
        try (var cluster = new GuideCluster(dir)) {
            cluster.create();
            cluster.start("admin", List.of("redis-server"), "--bind", "127.0.0.1", "--save", "");
            cluster.awaitPort(6379);
            cluster.save("copy_keys.py", cluster.block(PAGE, "python", ""));
            var copyIn = cluster.block(PAGE, "sh", "copy_keys.py").replace("python3", PYTHON);
            var copyOut = copyIn.replaceFirst("(redis://\\S+) (\\S+)", "$2 $1");
            var samples = PYTHON + " " + PROGRAMS.resolve("sample_keys.py");

            var before = run(cluster, 0, samples + " fill");
            assertEquals(List.of("not copied: b'large-element'", "not copied: b'large-list'"),
                    run(cluster, 1, copyIn).stream().map(line -> line.replaceFirst("' .*", "'"))
                            .sorted().toList());
            run(cluster, 0, samples + " empty");
            run(cluster, 0, copyOut);
            assertEquals(before, run(cluster, 0, samples + " show"));
        }
    }

    private static List<String> run(GuideCluster cluster, int exitCode, String command) {
        var program = cluster.start("admin", List.of("bash"), "-c", command);
        assertEquals(exitCode, program.awaitExit(), program::text);
        return program.lines();
    }
}
