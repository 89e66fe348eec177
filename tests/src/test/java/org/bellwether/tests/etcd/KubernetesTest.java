package org.bellwether.tests.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.frontend.json.JsonValues;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.transport.Ports;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A real API server of Kubernetes keeps its objects in the cluster, while Redis clients keep it busy and
/// the leader dies.
@Tag("long")
@Timeout(1_200)
class KubernetesTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final int OBJECTS = Integer.getInteger("bellwether.kubernetes.objects", 10_000);
    private static final int WRITERS = 8;

    @TempDir
    Path dir;
    private final int port = Ports.row(1);
    private HttpClient http = HttpClient.newHttpClient();

    @Test
    void objectsAreCreatedListedWatchedPatchedAndDeleted() throws Exception {
        var program = System.getenv("TEST_KUBE_APISERVER");
        assumeTrue(program != null, "TEST_KUBE_APISERVER does not name a kube-apiserver,"
                + " such as that of conda-forge's kubernetes-server");
        try (var cluster = TestCluster.largeWithEtcd(dir.resolve("cluster"));
                var api = startApiServer(program, cluster);
                var neighbours = new RedisNeighbours(cluster)) {
            var start = versionOf(json(call("GET", MAPS, "")));
            var events = new ConcurrentHashMap<String, Integer>();
            var watcher = Thread.ofVirtual().start(() -> watch(start, events));

            var fillings = cacheFillings();
            neighbours.awaitMoreJobs();
            neighbours.fillAndDropCache();
            inParallel(0, OBJECTS / 2, this::create);
            assertEquals(fillings, cacheFillings(), api::text);
            cluster.kill(cluster.awaitLeader(cluster.nodes()));
            inParallel(OBJECTS / 2, OBJECTS, this::create);
            assertEquals(OBJECTS, listInPages().size());
            inParallel(0, 500,
                    i -> call("PATCH", MAPS + "/m" + i, "{\"data\":{\"k\":\"patched\"}}"));
            inParallel(250, 750, i -> call("DELETE", MAPS + "/m" + i, ""));

            assertEquals(OBJECTS - 500, listInPages().size());
            assertTrue(call("GET", MAPS + "/m0", "").contains("patched"));
            var expected = Map.of("ADDED", OBJECTS, "MODIFIED", 500, "DELETED", 500);
            Await.until(events::toString, () -> events.equals(expected));
            watcher.interrupt();
            neighbours.awaitMoreJobs();
            // A consistent list comes from the cache only if progress requests are answered.
            var reads = call("GET", "/metrics", "").lines()
                    .filter(line -> line.startsWith("apiserver_watch_cache_consistent_read_total{")
                            && line.contains("configmaps"))
                    .toList();
            assertTrue(reads.stream().anyMatch(line -> line.contains("fallback=\"false\"")
                    && line.contains("success=\"true\"")), reads::toString);
        } finally {
            http.shutdownNow();
        }
    }

    /// The API server fills a cache again whenever it loses its watch.
    private String cacheFillings() {
        return call("GET", "/metrics", "").lines()
                .filter(line -> line.startsWith("apiserver_watch_cache_initializations_total{")
                        && line.contains("configmaps"))
                .findFirst().orElseThrow();
    }

    private BellProcess startApiServer(String program, TestCluster cluster) throws Exception {
        cluster.nodes().forEach(cluster::awaitReady);
        var key = dir.resolve("accounts.key").toString();
        try (var openssl = BellProcess.startAs(List.of("openssl"), "genrsa", "-out", key, "2048")) {
            assertEquals(0, openssl.awaitExit(), openssl::text);
        }
        var tokens = Files.writeString(dir.resolve("tokens"), "secret,admin,1,system:masters\n");
        var api = BellProcess.startAs(List.of(program),
                "--etcd-servers="
                        + cluster.nodes().stream().map(node -> "http://" + cluster.etcd(node))
                                .collect(Collectors.joining(",")),
                "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none", "--cert-dir=" + dir,
                "--token-auth-file=" + tokens,
                "--service-account-key-file=" + key, "--service-account-signing-key-file=" + key,
                "--service-account-issuer=https://127.0.0.1",
                "--service-cluster-ip-range=10.0.0.0/24",
                "--etcd-compaction-interval=20s");
        Await.until(api::text, () -> api.text().contains("Serving securely"));
        http = ClientTls.trusting(Files.readString(dir.resolve("apiserver.crt")))
                .configure(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)).build();
        Await.until(api::text, () -> send("GET", "/readyz", "").statusCode() == 200
                && send("GET", "/api/v1/namespaces/default", "").statusCode() == 200);
        return api;
    }

    private HttpRequest request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .header("Authorization", "Bearer secret")
                .header("Content-Type",
                        method.equals("PATCH")
                                ? "application/merge-patch+json"
                                : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body)).build();
    }

    private HttpResponse<String> send(String method, String path, String body) {
        return http.sendAsync(request(method, path, body), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private String call(String method, String path, String body) {
        var response = send(method, path, body);
        assertTrue(response.statusCode() < 300, response::body);
        return response.body();
    }

    private static Map<?, ?> json(String text) {
        return JsonValues.parseObject(text.getBytes(UTF_8));
    }

    private static Map<?, ?> metadataOf(@Nullable Object object) {
        return (Map<?, ?>) requireNonNull(((Map<?, ?>) requireNonNull(object)).get("metadata"));
    }

    private static String versionOf(@Nullable Object object) {
        return String.valueOf(metadataOf(object).get("resourceVersion"));
    }

    /// A write may fail with the leader, whether it was applied or not.
    private void create(int number) {
        var body = "{\"metadata\":{\"name\":\"m%d\"},\"data\":{\"k\":\"%s\"}}".formatted(number,
                "v".repeat(1_000));
        Await.until("m" + number,
                () -> Set.of(201, 409).contains(send("POST", MAPS, body).statusCode()));
    }

    private static void inParallel(int from, int to, IntConsumer task) throws Exception {
        try (var pool = Executors.newFixedThreadPool(WRITERS)) {
            for (var each : IntStream.range(from, to)
                    .mapToObj(i -> pool.submit(() -> task.accept(i)))
                    .toList())
                each.get();
        }
    }

    private Set<Object> listInPages() {
        var names = new HashSet<Object>();
        for (Object next = ""; next != null;) {
            var page = json(call("GET", MAPS + "?limit=500&continue=" + next, ""));
            for (var item : (List<?>) requireNonNull(page.get("items")))
                assertTrue(names.add(metadataOf(item).get("name")));
            next = metadataOf(page).get("continue");
        }
        return names;
    }

    /// The API server ends a watch that is slow, or whose cache it fills again.
    private void watch(String start, Map<String, Integer> events) {
        for (var version = new AtomicReference<>(start); !Thread.interrupted();) {
            try (var lines = http
                    .send(request("GET", MAPS + "?watch=1&resourceVersion=" + version, ""),
                            HttpResponse.BodyHandlers.ofLines())
                    .body()) {
                lines.map(KubernetesTest::json).forEach(event -> {
                    events.merge(String.valueOf(event.get("type")), 1, Integer::sum);
                    version.set(versionOf(event.get("object")));
                });
            } catch (IOException | UncheckedIOException | InterruptedException ended) {
                return;
            }
        }
    }
}
