package org.bellwether.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.bellwether.api.KeyValueClient;
import org.bellwether.cli.CommandLineSurface;
import org.bellwether.cli.OptionsReference;
import org.bellwether.client.Bellwether;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files in `resources/released` list everything that users may rely on, one item a line. To remove or
/// rename an item breaks a promise (CONTRIBUTING.md, *Promises to users*); a new item needs a new line.
/// [ReferencePages] describes the same items to users.
class ReleasedSurfaceTest {
    @Test
    void javaApi() throws Exception {
        // A method may move to an interface of its type.
        compare("api.txt", ApiSurface.lines(KeyValueClient.class, true),
                ApiSurface.lines(KeyValueClient.class, false));
    }

    @Test
    void embeddedNodes() throws Exception {
        var node = Class.forName("org.bellwether.embedded.EmbeddedNode");
        compare("embedded.txt", ApiSurface.lines(node, false));
    }

    @Test
    void javaClient() throws Exception {
        compare("client.txt", ApiSurface.lines(Bellwether.class, false));
    }

    /// The classes of users that implement an interface lack every new method without a default.
    @Test
    void interfacesNeedNoOtherMethods() throws Exception {
        var released = new TreeMap<String, List<String>>();
        for (var line : read("interfaces.txt")) {
            int end = line.indexOf(':');
            released.put(line.substring(0, end), List.of(line.substring(end + 1).strip()
                    .split("; ", -1)));
        }
        var unlisted = new TreeSet<String>();
        ApiSurface.toImplement(KeyValueClient.class).forEach((type, methods) -> {
            var known = released.get(type);
            if (known == null) {
                unlisted.add(type + ": " + String.join("; ", methods));
            } else {
                assertEquals("", without(methods, known),
                        "users may implement " + type + ", so give these methods a default");
            }
        });
        assertEquals("", String.join("\n", unlisted), "add these lines to interfaces.txt");
    }

    @Test
    void commandLine() throws Exception {
        // What was required may become optional.
        var listed = CommandLineSurface.lines();
        var today = new TreeSet<>(listed);
        listed.forEach(line -> today.add(line + " (required)"));
        compare("cli.txt", today, listed);
    }

    @Test
    void optionDefaults() throws Exception {
        compare("cli-defaults.txt", ConfigurationSurface.optionDefaults());
    }

    @Test
    void configFile() throws Exception {
        compare("config-file.txt", ConfigurationSurface.configFile());
    }

    @Test
    void clusterFile(@TempDir Path dir) throws Exception {
        compare("cluster-file.txt", ConfigurationSurface.clusterFile(dir));
    }

    @Test
    void chartValues() throws Exception {
        compare("chart.txt", ChartSurface.lines());
    }

    @Test
    void http() throws Exception {
        compare("http.txt", HttpSurface.lines(read("http-requests.txt")));
    }

    @Test
    void redis() throws Exception {
        compare("redis.txt", RedisSurface.lines());
    }

    @Test
    void openApi() throws Exception {
        compare("openapi.txt", OpenApiSurface.lines());
    }

    @Test
    void etcd() throws Exception {
        compare("etcd.txt", EtcdSurface.lines());
    }

    @Test
    void referencePages() {
        assertAll(() -> ReferencePages.check("options.md", OptionsReference.page()),
                () -> ReferencePages.check("settings.md", ReferencePages.settings()),
                () -> ReferencePages.check("redis-commands.md", ReferencePages.redisCommands()));
    }

    @Test
    void answersOfACluster(@TempDir Path dir) throws Exception {
        try (var cluster = new ClusterSurface(dir)) {
            assertAll(() -> compare("metrics.txt", cluster.metrics()),
                    () -> ReferencePages.check("metrics.md",
                            MetricsReference.page(cluster.metricsPage())),
                    () -> compare("redis-fields.txt", cluster.redisFields()),
                    () -> compare("http-session-fields.txt",
                            cluster.httpFields(read("http-session.txt"))));
        }
    }

    private static void compare(String file, SortedSet<String> today) throws IOException {
        compare(file, today, today);
    }

    /// @param today  everything that the program offers
    /// @param listed the part of it that needs a line
    private static void compare(String file, SortedSet<String> today, SortedSet<String> listed)
            throws IOException {
        var released = read(file);
        assertEquals("", without(released, today),
                "users may rely on these lines of " + file + ", which are missing in the program");
        assertEquals("", without(listed, released), "add these lines to " + file);
    }

    private static String without(Collection<String> lines, Collection<String> others) {
        var left = new TreeSet<>(lines);
        left.removeAll(others);
        return String.join("\n", left);
    }

    private static List<String> read(String file) throws IOException {
        try (var in = Objects.requireNonNull(
                ReleasedSurfaceTest.class.getResourceAsStream("/released/" + file))) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }
}
