package org.bellwether.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bellwether.frontend.json.JsonValues;
import org.bellwether.frontend.security.JoinToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How an open cluster gets users and certificates, and how they change.
class SecurityApiTest {
    @TempDir
    Path directory;

    private static Map<?, ?> json(HttpResponse<String> response) {
        assertEquals(200, response.statusCode(), response::body);
        return JsonValues.parseObject(response.body().getBytes(UTF_8));
    }

    private static HttpResponse<String> ask(TestServer server, String method, String path,
            String body, String login) throws Exception {
        return server.send(method, path, body, request -> login.isEmpty()
                ? request
                : request.header("Authorization", login));
    }

    private static void assertRefused(int status, String text, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), response::body);
        assertTrue(response.body().contains(text), response::body);
    }

    @Test
    void openClusterBecomesSecureWhileItServes() throws Exception {
        try (var server = new TestServer(directory)) {
            for (var path : List.of("/v1/users", "/v1/security", "/v1/invitations", "/v1/ca.pem"))
                assertRefused(409, "bell secure", server.get(path));
            var first = json(ask(server, "POST", "/v1/security/enable", "", ""));
            var admin = LoginHttpTest.basic("admin", String.valueOf(first.get("password")));
            assertRefused(409, "already", ask(server, "POST", "/v1/security/enable", "", ""));

            assertEquals(200, server.get("/v1/cluster").statusCode(), "a login is optional");
            assertEquals(200, ask(server, "GET", "/v1/cluster", "", admin).statusCode());
            assertRefused(401, "wrong", ask(server, "GET", "/v1/cluster", "",
                    LoginHttpTest.basic("admin", "guess")));
            assertEquals(false, json(server.get("/v1/security")).get("required"));

            json(ask(server, "POST", "/v1/security/require", "", admin));
            assertRefused(401, "authenticate", server.get("/v1/security"));
            var state = json(ask(server, "GET", "/v1/security", "", admin));
            assertEquals(true, state.get("required"));
            assertEquals(List.of(), state.get("missing"));

            json(ask(server, "PUT", "/v1/security/names/db.example", "", admin));
            assertRefused(400, "host name",
                    ask(server, "PUT", "/v1/security/names/a%20b", "", admin));
            json(ask(server, "POST", "/v1/security/rotate", "", admin));
            assertEquals(2, server.get("/v1/ca.pem").body().split("BEGIN", -1).length - 1);
            json(ask(server, "POST", "/v1/security/rotate?finish=true", "", admin));
            var rotated = json(ask(server, "GET", "/v1/security", "", admin));
            assertEquals(List.of("db.example"), rotated.get("names"));
            assertNotEquals(state.get("fingerprint"), rotated.get("fingerprint"));
        }
    }

    @Test
    void usersChangeAtOnce() throws Exception {
        try (var server = new TestServer(directory)) {
            var first = json(ask(server, "POST", "/v1/security/enable", "", ""));
            var admin = LoginHttpTest.basic("admin", String.valueOf(first.get("password")));
            json(ask(server, "POST", "/v1/security/require", "", admin));

            var made = json(ask(server, "PUT", "/v1/users/app",
                    "{\"rights\":{\"read\":[\"a:\"],\"metrics\":true}}", admin));
            var app = "Bearer app." + made.get("password");
            assertEquals(404, ask(server, "GET", "/v1/kv/a:1", "", app).statusCode());
            assertRefused(403, "change", ask(server, "PUT", "/v1/kv/a:1", "v", app));
            json(ask(server, "PUT", "/v1/users/app",
                    "{\"rights\":{\"read\":[\"a:\"],\"write\":[\"a:\"]}}", admin));
            assertEquals(201, ask(server, "PUT", "/v1/kv/a:1", "v", app).statusCode());

            json(ask(server, "PUT", "/v1/users/app",
                    "{\"password\":\"another one\",\"keep_passwords\":true}", admin));
            var other = LoginHttpTest.basic("app", "another one");
            assertEquals(200, ask(server, "GET", "/v1/kv/a:1", "", app).statusCode());
            assertEquals(200, ask(server, "GET", "/v1/kv/a:1", "", other).statusCode());
            json(ask(server, "PUT", "/v1/users/app", "{\"password\":\"another one\"}", admin));
            assertEquals(401, ask(server, "GET", "/v1/kv/a:1", "", app).statusCode());
            assertEquals(200, ask(server, "GET", "/v1/kv/a:1", "", other).statusCode());
            json(ask(server, "PUT", "/v1/users/app", "{\"enabled\":false}", admin));
            assertEquals(401, ask(server, "GET", "/v1/kv/a:1", "", other).statusCode());

            json(ask(server, "DELETE", "/v1/users/app", "", admin));
            assertRefused(404, "no_such_user", ask(server, "GET", "/v1/users/app", "", admin));
            assertRefused(409, "administrator",
                    ask(server, "DELETE", "/v1/users/admin", "", admin));
            assertRefused(409, "administrator",
                    ask(server, "PUT", "/v1/users/admin", "{\"enabled\":false}", admin));
            for (var body : List.of("{", "[]", "{\"password\":\"short\"}", "{\"right\":{}}",
                    "{\"rights\":{\"reads\":[]}}", "{\"rights\":{\"read\":\"a\"}}"))
                assertRefused(400, "bad_request", ask(server, "PUT", "/v1/users/x", body, admin));
            assertRefused(400, "characters", ask(server, "PUT", "/v1/users/%2Bnode", "", admin));
        }
    }

    @Test
    void invitationsCanBeRevoked() throws Exception {
        try (var server = new TestServer(directory)) {
            json(ask(server, "POST", "/v1/security/enable", "", ""));
            var made = json(
                    ask(server, "POST", "/v1/invitations?expires=2h&once=true", "", ""));
            JoinToken.parse(String.valueOf(made.get("token")));
            assertTrue(server.get("/v1/invitations").body().contains("\"id\":\"" + made.get("id")));
            json(ask(server, "DELETE", "/v1/invitations/" + made.get("id"), "", ""));
            assertRefused(404, "no_such_invitation",
                    ask(server, "DELETE", "/v1/invitations/" + made.get("id"), "", ""));
            assertRefused(400, "24h", ask(server, "POST", "/v1/invitations?expires=1y", "", ""));
        }
    }
}
