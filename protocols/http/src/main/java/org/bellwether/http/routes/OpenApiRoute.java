package org.bellwether.http.routes;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;

/// Serves the description of this API. `OpenApiTest` holds it against the routes.
public final class OpenApiRoute {
    private OpenApiRoute() {}

    public static void addTo(Routes routes) {
        routes.add(HttpMethod.GET, "/openapi.json", RouteAccess.USER,
                exchange -> exchange.answer(new Reply(HttpResponseStatus.OK, Reply.JSON, read())));
    }

    private static byte[] read() {
        try (var in = OpenApiRoute.class.getResourceAsStream("/openapi.json")) {
            return Objects.requireNonNull(in, "the jar has no openapi.json").readAllBytes();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
