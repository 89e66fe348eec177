package org.bellwether.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.User;
import org.bellwether.frontend.tls.Certificates;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every route, asked with every permission. A new route fails until it has a line here.
class RoutePermissionsTest {
    private static final String STRANGER = "stranger";
    /// Has every permission of a key or channel, but for another prefix.
    private static final String NEIGHBOUR = "neighbour";
    private static final Set<String> USERS = Set.of("read", "write", "channel", "metrics", "admin",
            NEIGHBOUR);
    private static final Set<String> ALL = Stream.concat(USERS.stream(), Stream.of(STRANGER))
            .collect(Collectors.toSet());
    private static final Set<String> ADMIN = Set.of("admin");
    private static final Set<String> READERS = Set.of("read", "admin");
    private static final Set<String> WRITERS = Set.of("write", "admin");
    private static final Set<String> ANY_WRITERS = Set.of("write", "admin", NEIGHBOUR);

    /// @param rest of the request after the route's path. An administrator's request changes nothing that matters
    private record Expected(Set<String> allowed, String rest) {}

    private static final Map<String, Expected> ROUTES = new TreeMap<>();

    static {
        allow(ALL, "", "GET /livez", "GET /readyz", "GET /healthz", "GET /role/leader",
                "GET /role/replica", "GET /v1/ca.pem");
        allow(USERS, "", "GET /v1/cluster", "GET /version", "GET /openapi.json", "GET /v1/queues");
        allow(ADMIN, "", "GET /v1/debug", "GET /v1/debug/profile");
        allow(ALL, "", "GET /ui", "GET /ui/");
        allow(USERS, "", "GET /v1/session", "POST /v1/session");
        // RemoteRouteTest tries the permissions of the calls.
        allow(USERS, "", "GET /v1/client", "POST /v1/client");
        allow(READERS, "?prefix=app:", "GET /v1/keys");
        allow(READERS, "?key=app:k", "GET /v1/keys/contents");
        allow(WRITERS, "?key=app:k", "POST /v1/keys/contents", "DELETE /v1/keys/contents");
        // A transaction without a body is malformed; CoordinationHttpTest tries its permissions.
        allow(USERS, "", "POST /v1/txn", "POST /v1/batch");
        allow(READERS, "?prefix=app:&from=1", "GET /v1/watch");
        allow(USERS, "", "GET /v1/feeds");
        allow(READERS, "app", "GET /v1/feeds/");
        allow(READERS, "app/ack?id=0", "POST /v1/feeds/");
        allow(ADMIN, "other", "PUT /v1/feeds/", "DELETE /v1/feeds/");
        allow(WRITERS, "app:n?op=append", "POST /v1/kv/");
        allow(WRITERS, "?key=app:n&op=append", "POST /v1/kv");
        allow(ANY_WRITERS, "?ttl=60s", "POST /v1/leases");
        allow(ANY_WRITERS, "1/renew", "POST /v1/leases/");
        allow(ANY_WRITERS, "1", "GET /v1/leases/", "DELETE /v1/leases/");
        allow(Set.of("metrics", "admin"), "", "GET /metrics", "GET /v1/load");
        allow(ADMIN, "", "GET /v1/log-level", "PUT /v1/log-level");
        allow(READERS, "app:k", "GET /v1/kv/");
        allow(READERS, "?prefix=app:", "GET /v1/kv");
        allow(WRITERS, "app:k", "PUT /v1/kv/", "DELETE /v1/kv/");
        allow(WRITERS, "?key=app:k", "PUT /v1/kv", "DELETE /v1/kv");
        allow(ADMIN, "?unknown", "GET /v1/cluster/events", "GET /v1/cluster/init",
                "POST /v1/cluster/init", "POST /v1/cluster/transfer", "PUT /v1/cluster/voters",
                "PUT /v1/cluster/lease", "POST /v1/cluster/upgrade", "GET /v1/backup",
                "POST /v1/verify", "GET /v1/security", "GET /v1/security/ca.key",
                "GET /v1/security/public-key", "POST /v1/security/enable",
                "POST /v1/security/require", "POST /v1/security/rotate", "GET /v1/audit",
                "GET /v1/users", "GET /v1/invitations", "POST /v1/invitations",
                "GET /v1/settings", "PUT /v1/settings", "GET /v1/keys/largest",
                "GET /v1/keys/busiest", "GET /v1/activity", "GET /v1/backups", "PUT /v1/backups",
                "POST /v1/backups", "POST /v1/backups/sync", "POST /v1/backups/probe",
                "DELETE /v1/backups");
        allow(ADMIN, "x?unknown", "DELETE /v1/cluster/members/", "GET /v1/verify/",
                "DELETE /v1/verify/", "PUT /v1/security/names/", "DELETE /v1/security/names/",
                "GET /v1/users/", "PUT /v1/users/", "DELETE /v1/users/", "DELETE /v1/invitations/");
        allow(ADMIN, "?nonce=" + new UUID(1, 1) + "&peer=memory:2&http=127.0.0.1:0",
                "POST /v1/cluster/join");
    }

    private static void allow(Set<String> clients, String rest, String... routes) {
        for (var route : routes)
            ROUTES.put(route, new Expected(clients, rest));
    }

    private static SecuritySettings settings() {
        var users = new ArrayList<User>();
        var others = new ArrayList<Rule>();
        for (var permission : Permission.values()) {
            users.add(LoginHttpTest.user(permission.name().toLowerCase(Locale.ROOT),
                    new Rule(permission,
                            permission.hasPrefix() ? Bytes.utf8("app:") : Bytes.EMPTY)));
            if (permission.hasPrefix()) others.add(new Rule(permission, Bytes.utf8("other:")));
        }
        users.add(LoginHttpTest.user(NEIGHBOUR, others.toArray(Rule[]::new)));
        assertEquals(USERS, users.stream().map(User::name).collect(Collectors.toSet()));
        return new SecuritySettings(true, List.of(Certificates.createAuthority(0)), List.of(),
                users,
                List.of());
    }

    @Test
    void eachRouteServesOnlyTheClientsWithItsRight(@TempDir Path directory) throws Exception {
        try (var server = new TestServer(directory)) {
            // The watch then begins too early, and so has an end.
            server.put("/v1/kv/first", "");
            server.put("/v1/feeds/app", "{\"prefixes\":[\"app:\"]}");
            server.secure(settings());
            var asked = new TreeSet<String>();
            for (var route : server.routes()) {
                var method = route.method().name();
                var name = method.replaceFirst("HEAD|OPTIONS", "GET") + " " + route.path();
                asked.add(name);
                var expected = ROUTES.get(name);
                assertNotNull(expected, "which right does " + name + " need?");
                for (var client : ALL) {
                    int status = status(server, method, route.path() + expected.rest(), client);
                    var what = method + " " + route.path() + " as " + client + ": " + status;
                    if (expected.allowed().contains(client))
                        assertTrue(status != 401 && status != 403, what);
                    else
                        assertEquals(client.equals(STRANGER) ? 401 : 403, status, what);
                }
            }
            assertEquals(ROUTES.keySet(), asked);
        }
    }

    private static int status(TestServer server, String method, String target, String client)
            throws Exception {
        return server.send(method, target, "", request -> client.equals(STRANGER)
                ? request
                : request.header("Authorization",
                        LoginHttpTest.basic(client, client + "-password")))
                .statusCode();
    }
}
