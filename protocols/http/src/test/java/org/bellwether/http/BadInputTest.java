package org.bellwether.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.bellwether.http.HttpNode.header;
import static org.bellwether.http.HttpNode.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Sends malformed, oversized and contradictory requests. Each gets a clear error without a stack
/// trace, and changes nothing.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BadInputTest {
    private HttpNode node;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        node = new HttpNode(directory, Limits.DEFAULT);
    }

    @AfterAll
    void stop() throws Exception {
        node.close();
    }

    @AfterEach
    void theServerIsUnharmed() throws Exception {
        assertEquals(201, node.put("alive", "v").statusCode());
        assertEquals(200, node.send("DELETE", "/v1/kv/alive", null).statusCode());
    }

    private static String noTrace(String answer) {
        assertFalse(answer.contains("Exception") || answer.contains("\tat "), answer);
        return answer;
    }

    /// Java would take these digits for a 3.
    @Test
    void digitsOfOtherScriptsAreNoNumbers() throws Exception {
        for (var three : List.of("%D9%A3", "%EF%BC%93")) {
            for (var request : List.of("PUT /v1/kv/x?ttl=%ss", "GET /v1/kv/x?timeout=%ss",
                    "GET /v1/kv/x?min_revision=%s", "GET /v1/kv/x?min_revision=1.%s",
                    "GET /v1/kv?limit=%s", "PUT /v1/cluster/voters?target=%s",
                    "GET /v1/cluster/events?after=%s")) {
                var parts = request.replace("%s", three).split(" ", -1);
                var answer = node.send(parts[0], parts[1],
                        parts[0].equals("PUT") ? new byte[]{1} : null);
                assertEquals(400, answer.statusCode(), request + text(answer));
                assertTrue(text(answer).contains(", got '") || text(answer).contains("; got '"),
                        text(answer));
            }
        }
    }

    @Test
    void anUnknownRouteIs404() throws Exception {
        for (var path : List.of("/", "/v1", "/v2/kv/x", "/v1/kvs", "/admin", "/v1/cluster/x")) {
            var answer = node.send("GET", path, null);
            assertEquals(404, answer.statusCode(), path);
            assertTrue(text(answer).contains("\"code\":\"no_such_route\""), text(answer));
        }
    }

    @Test
    void aWrongMethodIs405AndListsTheAllowedOnes() throws Exception {
        var answer = node.send("PATCH", "/v1/kv/x", new byte[1]);
        assertEquals(405, answer.statusCode());
        assertEquals("GET, HEAD, PUT, DELETE, POST", header(answer, "Allow"));
        assertEquals("GET, HEAD", header(node.send("DELETE", "/v1/cluster", null), "Allow"));
    }

    @Test
    void anEmptyKeyIs400() throws Exception {
        for (var target : List.of("/v1/kv/", "/v1/kv?key=", "/v1/kv/?key=")) {
            assertEquals(400, node.send("PUT", target, new byte[1]).statusCode(), target);
            assertEquals(400, node.send("GET", target, null).statusCode(), target);
        }
        // Without a key, GET lists keys.
        for (var method : List.of("PUT", "DELETE"))
            assertEquals(400, node.send(method, "/v1/kv", new byte[1]).statusCode(), method);
    }

    @Test
    void aMalformedEscapeIs400() throws Exception {
        for (var key : List.of("%", "%4", "a%zz", "%4%41", "%%", "a%-1b")) {
            var answer = node
                    .raw("GET /v1/kv/" + key + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
            assertTrue(answer.startsWith("HTTP/1.1 400"), key + ": " + answer);
            assertTrue(noTrace(answer).contains("malformed percent-encoding"), answer);
        }
    }

    @Test
    void anOverlongKeyIs414AndNamesTheLimit() throws Exception {
        assertEquals(201, node.put("k".repeat(8192), "v").statusCode());
        assertEquals(201, node.put("%6b".repeat(8191) + "l", "v").statusCode());
        var answer = node.put("k".repeat(8193), "v");
        assertEquals(414, answer.statusCode());
        assertTrue(text(answer).contains("key of 8193 bytes is over the limit of 8192"),
                text(answer));
        assertTrue(text(answer).contains("\"limit\":8192"), text(answer));
        var far = node.raw("GET /v1/kv/" + "k".repeat(100_000) + " HTTP/1.1\r\nHost: x\r\n\r\n");
        assertTrue(far.startsWith("HTTP/1.1 414"), far.substring(0, Math.min(300, far.length())));
    }

    @Test
    void anOverlongValueIs413AndNamesTheLimit() throws Exception {
        byte[] most = "v".repeat(1 << 20).getBytes(ISO_8859_1);
        assertEquals(201, node.send("PUT", "/v1/kv/most", most).statusCode());
        assertEquals(most.length, node.get("most").body().length);
        var announced = node
                .raw("PUT /v1/kv/more HTTP/1.1\r\nHost: x\r\nContent-Length: 33554433\r\n\r\n");
        assertTrue(announced.startsWith("HTTP/1.1 413"), announced);
        assertTrue(announced.contains("value of 33554433 bytes is over the limit of 33554432"),
                announced);
        assertEquals(404, node.get("more").statusCode());
    }

    @Test
    void aLargeValueIsServedAsItIs_andJsonHasOnlyItsLength() throws Exception {
        var value = "0123456".repeat(310_000);
        assertEquals(201, node.put("long", value).statusCode());
        assertEquals(value, HttpNode.text(node.get("long")));
        for (var json : List.of(node.get("long", "Accept", "application/json"),
                node.send("GET", "/v1/kv?prefix=long", null))) {
            var text = HttpNode.text(json);
            assertTrue(text.contains("\"value_bytes\":2170000") && text.length() < 200, text);
        }
    }

    @Test
    void anOverlongChunkedValueIs413Too() throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
            socket.setSoTimeout(20_000);
            var out = socket.getOutputStream();
            out.write("PUT /v1/kv/chunked HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
                    .getBytes(ISO_8859_1));
            byte[] chunk = ("10000\r\n" + "v".repeat(0x10000) + "\r\n").getBytes(ISO_8859_1);
            for (int i = 0; i < 512; i++)
                out.write(chunk);
            out.write("1\r\nv\r\n".getBytes(ISO_8859_1));
            out.flush();
            byte[] start = socket.getInputStream().readNBytes(12);
            assertEquals("HTTP/1.1 413", new String(start, ISO_8859_1));
        }
        assertEquals(404, node.get("chunked").statusCode());
    }

    @Test
    void aTruncatedBodyAppliesNothing() throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
            socket.getOutputStream().write(("PUT /v1/kv/truncated HTTP/1.1\r\nHost: x\r\n"
                    + "Content-Length: 10\r\n\r\n12345").getBytes(ISO_8859_1));
            socket.getOutputStream().flush();
        }
        node.put("after", "v");
        assertEquals(404, node.get("truncated").statusCode());
    }

    @Test
    void anOverlongHeaderBlockIs431() throws Exception {
        var answer = node
                .raw("GET /livez HTTP/1.1\r\nHost: x\r\nX: " + "y".repeat(50_000) + "\r\n\r\n");
        assertTrue(answer.startsWith("HTTP/1.1 431"), answer);
    }

    @Test
    void garbageIsAnsweredWith400AndTheConnectionCloses() throws Exception {
        for (var garbage : List.of("hello\r\n\r\n", "GET\r\n\r\n",
                "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n\r\n",
                "GET /livez HTTP/9.9.9\r\n\r\n", "\u0016\u0003\u0001\u0002\r\n\r\n")) {
            var answer = noTrace(node.raw(garbage));
            assertTrue(answer.startsWith("HTTP/1.1 400"), answer);
        }
    }

    /// Ambiguous requests are refused, never corrected, because they allow attackers to smuggle
    /// requests past a proxy.
    @Test
    void ambiguousRequestsAreRejectedAndTheConnectionCloses() throws Exception {
        var smuggled = "GET /v1/kv/smuggled HTTP/1.1\r\nHost: x\r\n\r\n";
        for (var head : List.of("Transfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n0\r\n\r\n",
                "Content-Length: 1\r\nContent-Length: 2\r\n\r\nv", "Content-Length: +1\r\n\r\nv",
                "Content-Length: -1\r\n\r\nv", "Content-Length: 1, 2\r\n\r\nv",
                "Content-Length : 1\r\n\r\nv",
                "Transfer-Encoding: chunked\r\n\r\nFFFFFFFFFFFFFFFFF\r\n",
                "Transfer-Encoding: chunked\r\n\r\nzz\r\nv\r\n0\r\n\r\n",
                "Transfer-Encoding: identity, chunked, chunked\r\nContent-Length: 3\r\n\r\nabc")) {
            var answer = noTrace(
                    node.raw("PUT /v1/kv/ambiguous HTTP/1.1\r\nHost: x\r\n" + head + smuggled));
            assertTrue(answer.startsWith("HTTP/1.1 400"), head + " → " + answer);
            assertFalse(answer.contains("HTTP/1.1 404"),
                    "the smuggled request was answered: " + answer);
        }
    }

    @Test
    void randomBytesDoNotStopTheServer() throws Exception {
        long seed = Long.getLong("bellwether.seed", 1);
        var random = new SplittableRandom(seed);
        for (int i = 0; i < 200; i++) {
            byte[] noise = new byte[1 + random.nextInt(400)];
            random.nextBytes(noise);
            var start = random.nextBoolean() ? "PUT /v1/kv/noise HTTP/1.1\r\n" : "";
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
                socket.getOutputStream().write(start.getBytes(ISO_8859_1));
                socket.getOutputStream().write(noise);
                socket.getOutputStream().flush();
            }
        }
        assertEquals(404, node.get("noise").statusCode(), "seed " + seed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | /v1/txn      | twice    | {"if":[{"key":"a","exists":true}],"if":[]}
            POST | /v1/batch    | twice    | {"delete":{"key":"a"},"delete":{"key":"b"}}
            PUT  | /v1/settings | twice    | {"redeliver-prefixes":"a","redeliver-prefixes":"b"}
            PUT  | /v1/settings | twice    | {"timeout":"1","TIMEOUT":"0"}
            PUT  | /v1/settings | behind   | {"timeout":"0"},{"maxmemory-prefixes":"a"}
            PUT  | /v1/settings | a string | {"timeout":"0","maxmemory-prefixes":null}
            PUT  | /v1/settings | spaces   | {"redeliver-prefixes":"a, b"}
            PUT  | /v1/users/a  | twice    | {"enabled":false,"enabled":true}
            PUT  | /v1/users/a  | behind   | {"rights":{}},"enabled":false}
            """)
    void noPartOfABodyIsDropped(String method, String path, String reason, String body)
            throws Exception {
        var answer = node.send(method, path, Bytes.utf8(body).array());
        assertEquals(400, answer.statusCode(), text(answer));
        assertTrue(text(answer).contains(reason), text(answer));
    }
}
