package org.bellwether.http.exchange;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;

/// Maps a method and a path to a handler. A path that ends with a slash is a prefix. Each GET route
/// also serves HEAD; the connection leaves out the body then (RFC 9110 §9.3.2).
///
/// `OPTIONS` returns the methods of a path. A health check answers it as it answers `GET`, because
/// HAProxy checks with `OPTIONS` unless it is told otherwise, and with the path `/`.
public final class Routes {
    private static final Route UNKNOWN = answering(ProblemResponse.of(HttpResponseStatus.NOT_FOUND,
            "no_such_route", "there is nothing at this path; see /v1/kv/{key} and /v1/cluster"));

    public static final String READY = "/readyz";

    private final List<Route> rows = new ArrayList<>();

    /// @param takesParameters whether the handler checks the query parameters itself
    public record Route(HttpMethod method, String path, RouteAccess access, boolean takesParameters,
            Consumer<Exchange> handler) {
        private boolean matches(String requestPath) {
            return path.endsWith("/") ? requestPath.startsWith(path) : requestPath.equals(path);
        }

        /// Performs a request of a client that may use the route.
        public void perform(Exchange exchange) {
            if (!takesParameters) new Parameters(exchange).refuseRemaining();
            handler.accept(exchange);
        }
    }

    private static Route answering(Reply reply) {
        return new Route(HttpMethod.GET, "", RouteAccess.ANYBODY, true,
                exchange -> exchange.answer(reply));
    }

    /// Adds a route that refuses all query parameters.
    public Routes add(HttpMethod method, String path, RouteAccess access,
            Consumer<Exchange> handler) {
        return add(new Route(method, path, access, false, handler));
    }

    public Routes addWithParameters(HttpMethod method, String path, RouteAccess access,
            Consumer<Exchange> handler) {
        return add(new Route(method, path, access, true, handler));
    }

    /// Adds a route that needs no login, and whose handler checks the query parameters.
    public Routes addHealthCheck(String path, Consumer<Exchange> handler) {
        return addWithParameters(HttpMethod.GET, path, RouteAccess.ANYBODY, handler)
                .addWithParameters(HttpMethod.OPTIONS, path, RouteAccess.ANYBODY, handler);
    }

    private Routes add(Route route) {
        rows.add(route);
        if (route.method.equals(HttpMethod.GET)) {
            rows.add(new Route(HttpMethod.HEAD, route.path, route.access, route.takesParameters,
                    route.handler));
        }
        return this;
    }

    public Routes remove(String path) {
        rows.removeIf(row -> row.path.equals(path));
        return this;
    }

    /// Returns all routes, for tests.
    public List<Route> all() {
        return List.copyOf(rows);
    }

    /// Returns the route of a request. If there is none, the result answers with the reason.
    public Route find(HttpMethod method, String path) {
        boolean asksOptions = method.equals(HttpMethod.OPTIONS);
        if (asksOptions && path.equals("/")) return find(method, READY);
        var allowed = new StringJoiner(", ");
        for (var row : rows) {
            if (!row.matches(path)) continue;
            if (row.method.equals(method)) return row;
            if (!row.method.equals(HttpMethod.OPTIONS)) allowed.add(row.method.name());
        }
        if (allowed.length() == 0) return UNKNOWN;
        var reply = asksOptions
                ? new Reply(HttpResponseStatus.NO_CONTENT)
                : ProblemResponse.of(HttpResponseStatus.METHOD_NOT_ALLOWED, "method_not_allowed",
                        "this path takes " + allowed);
        return answering(reply.with(HttpHeaderNames.ALLOW, allowed.toString()));
    }
}
