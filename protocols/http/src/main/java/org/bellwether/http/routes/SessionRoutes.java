package org.bellwether.http.routes;

import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.UserStore;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.ConnectionLogin;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;

/// Serves `/v1/session`: what a client may do, and a token in exchange for its password.
public record SessionRoutes(ClusterSecurity security) {
    private static final String PATH = "/v1/session";

    public void addTo(Routes routes) {
        routes.add(HttpMethod.GET, PATH, RouteAccess.USER,
                exchange -> exchange.answer(describe(exchange.store()).reply()));
        routes.add(HttpMethod.POST, PATH, RouteAccess.USER, this::logIn);
    }

    private static JsonObject describe(UserStore client) {
        var access = client.access();
        return new JsonObject().with("user", client.login().user())
                .with("node", client.node().self().name())
                .with("admin", access.isAdmin())
                .with("metrics", access.allows(Permission.METRICS, Bytes.EMPTY))
                .with("database", firstDatabase(access))
                .with("read", prefixes(access, Permission.READ))
                .with("write", prefixes(access, Permission.WRITE));
    }

    private static int firstDatabase(Access access) {
        return access.databases().numbers().stream().findFirst().orElse(0);
    }

    private static List<JsonObject> prefixes(Access access, Permission permission) {
        return access.in(firstDatabase(access)).prefixesWith(permission).stream()
                .map(prefix -> new JsonObject().withBytes("prefix", prefix)).toList();
    }

    /// A token gets no other one, so that it ends.
    private void logIn(Exchange exchange) {
        var client = exchange.store();
        if (client.login().user().isEmpty() || ConnectionLogin.token(exchange.head()) != null)
            throw BadRequest.of("a token is given for the password of a user");
        var token = security.tokenOf(client.login(), client.clusterMillis(), false);
        exchange.answer(describe(client).with("token", token).reply());
    }
}
