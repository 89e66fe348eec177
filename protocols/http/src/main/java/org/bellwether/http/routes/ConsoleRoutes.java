package org.bellwether.http.routes;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;
import org.jspecify.annotations.Nullable;

/// Serves the console at `/ui`, if the program has its module. The files need no login: they are the
/// same for all, and get their data from the API.
public final class ConsoleRoutes {
    private static final String PATH = "/ui";
    private static final Pattern NAME = Pattern.compile("[a-z-]+\\.(html|js|css|svg)");
    private static final Map<String, AsciiString> TYPES = Map.of(
            "html", AsciiString.cached("text/html; charset=utf-8"),
            "js", AsciiString.cached("text/javascript; charset=utf-8"),
            "css", AsciiString.cached("text/css; charset=utf-8"),
            "svg", AsciiString.cached("image/svg+xml"));
    /// Only the console's own files run, nothing becomes markup, and no other page can frame it.
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; connect-src 'self'";

    /// The resources of the libraries, by their names in the console.
    private final Properties libraries = new Properties();
    private List<String> devOrigins = List.of();

    public void addTo(Routes routes) {
        routes.addWithParameters(HttpMethod.GET, PATH, RouteAccess.ANYBODY, this::serve);
        routes.addWithParameters(HttpMethod.GET, PATH + "/", RouteAccess.ANYBODY, this::serve);
    }

    /// @param origins that of the controls of `bell dev`, and then those of its nodes
    public void belongToDevCluster(List<String> origins) {
        devOrigins = origins;
    }

    private void serve(Exchange exchange) {
        var name = exchange.target().path().replaceFirst("^/ui/?", "");
        var reply = name.equals("dev.json")
                ? new JsonObject()
                        .with("controls", devOrigins.isEmpty() ? null : devOrigins.getFirst())
                        .reply()
                : fileOf(name.isEmpty() ? "index.html" : name);
        exchange.answer(reply.with("X-Content-Type-Options", "nosniff")
                .with("Referrer-Policy", "same-origin")
                .with(HttpHeaderNames.CONTENT_SECURITY_POLICY,
                        (POLICY + " " + String.join(" ", devOrigins)).strip()));
    }

    private Reply fileOf(String name) {
        var parts = NAME.matcher(name);
        try {
            if (libraries.isEmpty()) {
                var list = read("console/libraries.properties");
                if (list != null) libraries.load(new ByteArrayInputStream(list));
            }
            var content = parts.matches()
                    ? read(libraries.getProperty(name, "console/" + name))
                    : null;
            return content == null
                    ? ProblemResponse.of(HttpResponseStatus.NOT_FOUND, "no_such_route",
                            "the console has no such file, or this binary has no console")
                    : new Reply(HttpResponseStatus.OK,
                            Objects.requireNonNull(TYPES.get(parts.group(1))),
                            content);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static byte @Nullable [] read(String resource) throws IOException {
        try (var in = ConsoleRoutes.class.getResourceAsStream("/" + resource)) {
            return in == null ? null : in.readAllBytes();
        }
    }
}
