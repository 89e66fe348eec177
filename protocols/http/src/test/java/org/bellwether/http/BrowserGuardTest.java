package org.bellwether.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends what browsers send for the pages of other sites.
@Timeout(120)
class BrowserGuardTest {
    private static final String TRANSFER = "POST /v1/cluster/transfer";
    private static final String CHROME = "User-Agent: Mozilla/5.0 (X11; Linux x86_64) Chrome/141";

    @TempDir
    Path dir;
    private TestServer server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        server = new TestServer(dir);
        client = server.connect();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        server.close();
    }

    /// @param lines the `Host` header and others
    private RawClient.Response send(String methodAndPath, String... lines) throws Exception {
        return client.send(methodAndPath, " HTTP/1.1\r\nContent-Length: 0\r\nHost: ",
                String.join("\r\n", lines), "\r\n\r\n").read();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site",
            "Origin: http://page.example", "Origin: null", "Origin: http://localhost:3000",
            "Origin: http://127.0.0.1:7401", "Origin: http://localhost",
            "Origin: http://localhost:7401\r\nSec-Fetch-Site: cross-site",
            "Origin: http://page.example\r\nSec-Fetch-Site: same-origin"})
    void pagesOfOtherSitesChangeNothing(String marks) throws Exception {
        server.put("/v1/kv/k", "v");
        for (var change : new String[]{TRANSFER, "POST /v1/cluster/init", "POST /v1/verify?at=1",
                "PUT /v1/kv/k", "DELETE /v1/kv/k", "PUT /v1/cluster/voters?target=1",
                "DELETE /v1/cluster/members/n1", "OPTIONS /v1/kv/k"})
            send(change, "localhost:7401", marks).assertProblem(403, "--http-origins");
        assertEquals("v", server.get("/v1/kv/k").body());
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:7401\r\nOrigin: http://localhost:7401",
            "LOCALHOST\r\nOrigin: http://localhost\r\nSec-Fetch-Site: same-origin",
            "127.0.0.1:7401\r\nSec-Fetch-Site: none", "localhost:443\r\nOrigin: https://localhost",
            "[::1]:7401\r\nOrigin: http://[::1]:7401", "memory\r\nOrigin: http://memory:80"})
    void pagesOfTheNodeItselfChangeKeys(String lines) throws Exception {
        assertEquals(201, send("PUT /v1/kv/k", lines).status());
    }

    /// A site can let its name lead to the address of the node.
    @ParameterizedTest
    @ValueSource(strings = {"Sec-Fetch-Site: same-origin", "Origin: http://page.example",
            "Accept-Language: *", CHROME, "Accept-Language:\r\nUser-Agent: curl/8"})
    void browsersGetNothingUnderForeignNames(String marks) throws Exception {
        for (var request : new String[]{"GET /v1/cluster", "GET /metrics", "PUT /v1/kv/k"}) {
            for (var name : new String[]{"page.example", "page.example:7401", "127.0.0.1.example",
                    "localhost.page.example", ""})
                send(request, name, marks).assertProblem(421, "--http-hosts");
        }
        send("GET http://page.example/v1/cluster", "127.0.0.1", marks).assertProblem(421,
                "page.example");
        for (var own : new String[]{"localhost", "127.0.0.1:80", "10.1.2.3", "[fe80::1]:7401",
                "memory:7501"})
            assertEquals(200, send("GET /v1/cluster", own, marks).status(), own);
    }

    @ParameterizedTest
    @ValueSource(strings = {"User-Agent: curl/8.5.0",
            "User-Agent: node\r\nAccept-Language: *\r\nSec-Fetch-Mode: cors",
            "User-Agent: Mozilla/5.0 (Windows NT 10.0; en-US) PowerShell/7.5.0",
            "User-Agent: Prometheus/3.1\r\nAccept-Encoding: gzip"})
    void programsUseAnyName(String lines) throws Exception {
        assertEquals(201, send("PUT /v1/kv/k", "balancer.example", lines).status());
        assertEquals(200, send("GET /v1/cluster", "balancer.example", lines).status());
    }

    @Test
    void anOperatorCanAddNames() throws Exception {
        server.allowBrowsers(BrowserAccess.of(List.of("Bell.Example"), List.of()));
        assertEquals(201, send("PUT /v1/kv/k", "bell.example:81", "Origin: http://bell.example:81")
                .status());
        send("PUT /v1/kv/k", "bell.example:81", "Origin: http://bell.example").assertProblem(403,
                "http://bell.example");
        send("GET /livez", "other.example", CHROME).assertProblem(421, "'other.example'");
    }

    /// "The `Access-Control-Allow-Origin` header … indicates whether the response can be shared" (Fetch, §3.3.3)
    @Test
    void pagesOfAllowedSitesUseTheApi() throws Exception {
        server.allowBrowsers(BrowserAccess.of(List.of(),
                List.of("https://ui.example:443/", "http://localhost:3000")));
        for (var origin : new String[]{"https://ui.example", "http://localhost:3000"}) {
            String[] page = {"n1.internal:7401", "Origin: " + origin, "Sec-Fetch-Site: cross-site"};
            var preflight = send("OPTIONS /v1/kv/k", page[0], page[1],
                    "Access-Control-Request-Method: PUT",
                    "Access-Control-Request-Headers: if-match,prefer");
            assertEquals(204, preflight.status());
            assertEquals(origin, preflight.header("Access-Control-Allow-Origin"));
            assertEquals("if-match,prefer", preflight.header("Access-Control-Allow-Headers"));
            assertTrue(preflight.header("Access-Control-Allow-Methods").contains("PUT"));

            assertTrue(send("PUT /v1/kv/k", page).status() < 300);
            var read = send("GET /v1/kv/k", page);
            assertEquals(origin, read.header("Access-Control-Allow-Origin"));
            assertTrue(read.header("Access-Control-Expose-Headers").contains("ETag"));
            assertEquals("accept, origin", read.header("Vary"));
            // The page can read errors too.
            assertEquals(origin,
                    send("GET /v1/kv/absent", page).header("Access-Control-Allow-Origin"));
        }
        var other = send("GET /v1/kv/k", "localhost", "Origin: http://page.example");
        assertEquals("", other.header("Access-Control-Allow-Origin"));
        assertEquals("accept, origin", other.header("Vary"));
        send(TRANSFER, "localhost", "Origin: http://ui.example").assertProblem(403,
                "http://ui.example");
    }

    @Test
    void withoutTheSettingNoOtherSiteReadsResponses() throws Exception {
        server.put("/v1/kv/k", "v");
        var read = send("GET /v1/kv/k", "localhost", "Origin: http://page.example");
        assertEquals("", read.header("Access-Control-Allow-Origin"));
        assertEquals("accept", read.header("Vary"));
    }

    @Test
    void malformedSettingsNameTheirOption() {
        for (var host : new String[]{"", "a:80", "http://a", "a b", "*", "*.a"})
            assertMessage("--http-hosts", List.of(host), List.of());
        for (var origin : new String[]{"", "*", "null", "ui.example", "https://", "https://a/b",
                "https://a:x", "https://*.a"})
            assertMessage("--http-origins", List.of(), List.of(origin));
    }

    private static void assertMessage(String option, List<String> hosts, List<String> origins) {
        var refused = assertThrows(IllegalArgumentException.class,
                () -> BrowserAccess.of(hosts, origins));
        assertTrue(String.valueOf(refused.getMessage()).startsWith(option), refused::getMessage);
    }
}
