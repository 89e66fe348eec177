package org.bellwether.tests.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.regex.Pattern;

/// Checks that each node stays within its memory limit, and that the long-lived one leaks nothing.
final class ResourceLevels implements SoakApplication {
    private static final long MIB = 1 << 20;
    private static final long LIMIT_MIB = 1_024;

    enum Resource {
        RESIDENT_MIB(160), HEAP_MIB(64), DISK_MIB(96), THREADS(8), DESCRIPTORS(24);

        /// The growth that caches, pools and log segments explain.
        final long slack;

        Resource(long slack) {
            this.slack = slack;
        }
    }

    private final SoakRun run;
    private final SharedCluster cluster;
    private final List<Map<Resource, Long>> samples = new ArrayList<>();

    ResourceLevels(SoakRun run, SharedCluster cluster) {
        this.run = run;
        this.cluster = cluster;
    }

    @Override
    public void start() {
        run.repeat("resources", Duration.ofSeconds(10), _ -> {
            try {
                sample();
            } catch (IOException | UncheckedIOException | NoSuchElementException stopped) {
                throw new OutageException(stopped);
            }
        });
    }

    private void sample() throws IOException {
        for (var node : cluster.nodes.processes().entrySet()) {
            var process = Path.of("/proc/" + node.getValue().pid());
            var status = Files.readString(process.resolve("status"));
            long resident = sumOf(status, "VmRSS:") / 1_024;
            checkLimit(resident);
            if (node.getKey() != cluster.longLived) continue;
            var metrics = new String(
                    cluster.nodes.call(node.getKey(), "GET", "/metrics", new byte[0]).body(),
                    UTF_8);
            try (var descriptors = Files.list(process.resolve("fd"));
                    var files = Files.walk(cluster.nodes.directory(node.getKey()))) {
                samples.add(new EnumMap<>(Map.of(Resource.RESIDENT_MIB, resident,
                        Resource.HEAP_MIB,
                        sumOf(metrics, "jvm_memory_used_bytes\\{.*area=\"heap\".*Old Gen.*}") / MIB,
                        Resource.DISK_MIB,
                        files.mapToLong(file -> file.toFile().length()).sum() / MIB,
                        Resource.THREADS, sumOf(status, "Threads:"), Resource.DESCRIPTORS,
                        descriptors.count())));
            }
            if (samples.size() % 6 == 0)
                run.print("n" + node.getKey() + " uses " + samples.getLast());
        }
    }

    private static long sumOf(String text, String label) {
        return Pattern.compile(label + "\\s+(\\S+)").matcher(text).results()
                .mapToLong(found -> (long) Double.parseDouble(found.group(1))).reduce(Long::sum)
                .orElseThrow();
    }

    static void checkLimit(long residentMib) {
        assertTrue(residentMib <= LIMIT_MIB,
                "a node exceeds its memory limit with " + residentMib + " MiB");
    }

    /// Usage rises and falls with collections and compactions. So this compares the lowest value of the
    /// last quarter with the highest one of the second; the first is for warming up.
    static void checkLevel(Resource resource, List<Long> values) {
        int quarter = values.size() / 4;
        long before = Collections.max(values.subList(quarter, 2 * quarter));
        long after = Collections.min(values.subList(3 * quarter, values.size()));
        assertTrue(after <= before + resource.slack,
                resource + " keeps growing: from " + before + " to " + after);
    }

    @Override
    public void finish() {
        for (var resource : Resource.values())
            run.check("resources", () -> checkLevel(resource,
                    samples.stream().map(sample -> sample.get(resource)).toList()));
    }
}
