package org.bellwether.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.bellwether.api.Limits;
import org.bellwether.contract.NodeLimits;
import org.bellwether.frontend.json.JsonValues;
import org.bellwether.testing.TestHttp;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With `whole_values`, JSON has values of any size.
class WholeValuesTest {
    /// Its characters have 1 to 4 bytes, so slices end within them, and some need escapes.
    private static final String TEXT = "a\"ä\n€\0😀".repeat(200_000);
    /// The history and ranges still hold a value of this size.
    private static final String MEDIUM = "m".repeat(1_200_000);
    private static final String[] NDJSON = {"Accept", "application/x-ndjson"};

    private final TestHttp client = new TestHttp();
    private TestServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = new TestServer(directory);
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        server.close();
    }

    private void put(String key, String value) throws Exception {
        assertTrue(server.put("/v1/kv/" + key, value).statusCode() < 300);
    }

    private static Map<?, ?> json(String text) {
        return JsonValues.parseObject(text.getBytes(UTF_8));
    }

    private static Map<?, ?> element(Map<?, ?> object, String array, int index) {
        return (Map<?, ?>) Objects.requireNonNull((List<?>) object.get(array)).get(index);
    }

    /// A failure of `assertEquals` would print megabytes.
    private static void assertValue(String expected, @Nullable Object item) {
        var fields = assertInstanceOf(Map.class, item);
        assertTrue(expected.equals(fields.get("value")), () -> "fields: " + fields.keySet());
        assertFalse(fields.containsKey("value_bytes"));
    }

    @Test
    void pagesHaveTheValuesOfTheirSnapshot() throws Exception {
        put("a", MEDIUM);
        put("b", TEXT);
        put("c", "small");
        var page = json(server.get("/v1/kv?whole_values").body());
        put("b", "replaced");
        for (var expected : List.of(MEDIUM, TEXT)) {
            assertValue(expected, element(page, "items", 0));
            page = json(server.get("/v1/kv?whole_values&cursor=" + page.get("next")).body());
        }
        assertValue("small", element(page, "items", 0));
    }

    @Test
    void streamAndKeyHaveTextOrBase64() throws Exception {
        var binary = TEXT.getBytes(UTF_8);
        binary[binary.length - 1] = 'x';
        server.send("PUT", "/v1/kv/binary", "", it -> it.PUT(BodyPublishers.ofByteArray(binary)));
        put("text", TEXT);
        var lines = server.get("/v1/kv?whole_values", NDJSON).body().lines().toList();
        assertArrayEquals(binary,
                Base64.getDecoder().decode((String) json(lines.get(0)).get("value_b64")));
        assertValue(TEXT, json(lines.get(1)));
        assertEquals(2L, json(lines.get(2)).get("count"));
        assertValue(TEXT,
                json(server.get("/v1/kv/text?whole_values", "Accept", "application/json").body()));
    }

    @Test
    void transactionReturnsValuesThatItReplacesOrWrites() throws Exception {
        put("a", TEXT);
        put("b", TEXT + "b");
        var written = "w".repeat(2_200_000);
        var reply = json(server.send("POST", "/v1/txn?whole_values", """
                {"then":[{"put":{"key":"a","value":"%s","prev":true}}, {"get":{"key":"a"}},
                         {"txn":{"then":[{"delete":{"key":"b","prev":true}}]}}]}"""
                .formatted(written), it -> it).body());
        assertValue(TEXT, element(element(reply, "results", 0), "prev", 0));
        assertValue(written, element(element(reply, "results", 1), "items", 0));
        assertValue(TEXT + "b",
                element(element(element(reply, "results", 2), "results", 0), "prev", 0));
        var read = "{\"then\":[{\"get\":{\"key\":\"a\"}}]}";
        assertValue(written, element(element(
                json(server.send("POST", "/v1/txn?whole_values", read, it -> it).body()), "results",
                0), "items", 0));
    }

    /// A view that a refused request kept would leave no place for later ones.
    @Test
    void refusedTransactionsKeepNoView() throws Exception {
        var body = "{\"then\":[{\"delete\":{\"key\":\"a\"}}]}";
        for (int i = 0; i <= NodeLimits.HEAP_LISTINGS_MAX; i++) {
            assertEquals(400, server.send("POST", "/v1/txn?whole_values", body,
                    it -> it.header("Idempotency-Key", "k".repeat(256))).statusCode());
        }
    }

    @Test
    @Tag("integration")
    void transactionWaitsForItsViewBeyondTheDefaultTimeout(@TempDir Path directory)
            throws Exception {
        var body = "{\"then\":[{\"delete\":{\"key\":\"a\"}}]}";
        try (var leaderless = new TestServer(directory,
                new TestServer.Setup(3, Limits.DEFAULT, HttpTimeouts.DEFAULT));
                var patient = new Socket(leaderless.address.host(), leaderless.address.port())) {
            patient.getOutputStream().write(("POST /v1/txn?whole_values&timeout=60s HTTP/1.0\r\n"
                    + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(UTF_8));
            assertEquals(503, leaderless.get("/v1/kv/a?timeout=6s").statusCode());
            assertEquals(0, patient.getInputStream().available());
        }
    }

    private Stream<String> watch(String start) throws Exception {
        return client.send(TestHttp.request("GET", server.address,
                "/v1/watch?prefix=w/&whole_values&" + start), BodyHandlers.ofLines()).body();
    }

    @Test
    void watchHasLargeValues_andMarksOneThatWasReplaced() throws Exception {
        put("w/first", TEXT);
        try (var watch = watch("initial")) {
            var events = watch.map(WholeValuesTest::json)
                    .filter(event -> "put".equals(event.get("event"))).iterator();
            assertValue(TEXT, events.next());
            put("w/second", TEXT + "2");
            assertValue(TEXT + "2", events.next());
        }
        long from = server.revision();
        put("w/second", MEDIUM);
        put("w/second", "small");
        try (var watch = watch("from=" + from)) {
            var events = watch.map(WholeValuesTest::json)
                    .filter(event -> "put".equals(event.get("event"))).iterator();
            var lost = events.next();
            assertEquals(true, lost.get("value_lost"));
            assertEquals(TEXT.getBytes(UTF_8).length + 1L, lost.get("value_bytes"));
            assertValue(MEDIUM, events.next());
        }
    }

    @Test
    void clientThatDoesNotReadHoldsOnlyASliceOfItsValue() throws Exception {
        put("zeros", "\0".repeat(12 << 20));
        try (var slow = new Socket(server.address.host(), server.address.port())) {
            slow.getOutputStream()
                    .write("GET /v1/kv?whole_values HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            var body = slow.getInputStream();
            body.skipNBytes(1 << 20);
            assertTrue(server.heldBytes() < 3 << 20, () -> server.heldBytes() + " bytes");
            assertTrue(body.transferTo(OutputStream.nullOutputStream()) > 71L << 20);
        }
    }
}
