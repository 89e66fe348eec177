package org.bellwether.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.Member;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.Target;
import org.jspecify.annotations.Nullable;

/// Protects a node from the web pages that a person opens on a machine that can reach it.
///
/// Any page can make the browser send a `POST` to the node, so a request that a browser marks as
/// coming from another site may change nothing. A page can also let the name of its own site lead to
/// the node's address. The browser then takes the node for a part of that site (DNS rebinding), so it
/// gets answers only under a name of the node. Other programs are not restricted.
final class BrowserGuard {
    private static final AsciiString SEC_FETCH_SITE = AsciiString.cached("sec-fetch-site");
    private static final AsciiString SEC_FETCH_MODE = AsciiString.cached("sec-fetch-mode");
    private static final AsciiString METHODS = AsciiString.cached("GET, HEAD, PUT, POST, DELETE");
    private static final AsciiString PREFLIGHT_SECONDS = AsciiString.cached("600");
    /// Without this list, a page could read only the body and the type.
    private static final AsciiString READABLE_HEADERS = AsciiString.cached("ETag, Retry-After,"
            + " KV-Revision, KV-Applied, KV-Role, KV-Node, KV-Leader, KV-Staleness, KV-Consistency,"
            + " KV-Token, KV-Acked, KV-Backup-Keys, KV-Backup-Revision");

    private final BrowserAccess access;
    private final Supplier<Member> self;

    /// @param self returns this node with its advertised addresses
    BrowserGuard(BrowserAccess access, Supplier<Member> self) {
        this.access = access;
        this.self = self;
    }

    /// Answers the requests of browsers that no route may see: those that are refused, and those that
    /// ask what a page may do (the preflight of CORS). Returns null for all others.
    @Nullable
    Reply answer(HttpRequest request) {
        var headers = request.headers();
        if (!isFromBrowser(headers)) return null;
        var origin = headers.get(HttpHeaderNames.ORIGIN);
        if (origin != null && isAllowed(origin)) {
            return request.method().equals(HttpMethod.OPTIONS)
                    && headers.contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD)
                            ? preflightReply(headers)
                            : null;
        }
        var host = host(request);
        if (!isOwnName(withoutPort(host))) {
            return ProblemResponse.of(HttpResponseStatus.MISDIRECTED_REQUEST, "unknown_host",
                    "browsers get answers only under a name of this node, and '" + Bytes.utf8(host)
                            + "' is not one; if it should be, start the node with --http-hosts");
        }
        boolean reads = request.method().equals(HttpMethod.GET)
                || request.method().equals(HttpMethod.HEAD);
        return reads || isFromOwnPage(headers.get(SEC_FETCH_SITE), origin, host)
                ? null
                : ProblemResponse.of(HttpResponseStatus.FORBIDDEN, "foreign_origin",
                        "a web page of " + (origin == null ? "another site" : Bytes.utf8(origin))
                                + " may change nothing here; nothing was done. If you trust its site,"
                                + " start the node with --http-origins");
    }

    /// Browsers send `Origin` with every request that can change something. With a `GET` of plain HTTP
    /// they send neither that nor `Sec-Fetch-Site`, unless the host is `localhost` or a loopback
    /// address. They always send a language then. A page can replace it, but not remove it.
    private static boolean isFromBrowser(HttpHeaders headers) {
        if (headers.contains(HttpHeaderNames.ORIGIN) || headers.contains(SEC_FETCH_SITE))
            return true;
        // `fetch` of Node.js sends a language too, and this header. Pages cannot set it.
        if (headers.contains(SEC_FETCH_MODE)) return false;
        if (headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)) return true;
        // Some browsers without a window send no language.
        var agent = headers.get(HttpHeaderNames.USER_AGENT);
        return agent != null && agent.startsWith("Mozilla/") && !agent.contains("PowerShell/");
    }

    private boolean isAllowed(String origin) {
        return !access.origins().isEmpty() && access.origins()
                .contains(BrowserAccess.withoutDefaultPort(origin.toLowerCase(Locale.ROOT)));
    }

    /// The host in an absolute target counts instead of the header (RFC 9112 §3.2.2).
    private static String host(HttpRequest request) {
        var host = Target.authority(request.uri());
        if (host == null) host = request.headers().get(HttpHeaderNames.HOST);
        return host == null ? "" : host.toLowerCase(Locale.ROOT);
    }

    private static String withoutPort(String host) {
        int colon = host.lastIndexOf(':');
        return colon < 0 || host.endsWith("]") ? host : host.substring(0, colon);
    }

    /// An address is safe, because no site can make it lead elsewhere.
    ///
    /// @param name in lower case
    private boolean isOwnName(String name) {
        if (name.equals("localhost") || name.startsWith("[") || isIpv4(name)
                || access.hosts().contains(name))
            return true;
        var node = self.get();
        return Stream.of(node.http(), node.peer(), node.resp().standalone(), node.resp().cluster())
                .anyMatch(address -> hasHost(address, name));
    }

    private static boolean hasHost(@Nullable Address address, String name) {
        return address != null && address.host().equalsIgnoreCase(name);
    }

    /// No domain name consists of digits and dots only.
    private static boolean isIpv4(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c != '.' && (c < '0' || c > '9')) return false;
        }
        return !name.isEmpty();
    }

    private static boolean isFromOwnPage(@Nullable String site, @Nullable String origin,
            String host) {
        if (site != null && !site.equals("same-origin") && !site.equals("none")) return false;
        if (origin == null) return true;
        int authority = origin.indexOf("://") + 3;
        if (authority < 3) return false;
        var scheme = origin.substring(0, authority).toLowerCase(Locale.ROOT);
        return BrowserAccess.withoutDefaultPort(origin.toLowerCase(Locale.ROOT))
                .equals(BrowserAccess.withoutDefaultPort(scheme + host));
    }

    private static Reply preflightReply(HttpHeaders headers) {
        var reply = new Reply(HttpResponseStatus.NO_CONTENT)
                .with(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, METHODS)
                .with(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_SECONDS);
        var wanted = headers.get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS);
        return wanted == null
                ? reply
                : reply.with(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, wanted);
    }

    /// Adds the headers that let pages of allowed sites read the response.
    void addHeaders(HttpHeaders response, HttpRequest request) {
        if (access.origins().isEmpty()) return;
        var vary = response.get(HttpHeaderNames.VARY);
        response.set(HttpHeaderNames.VARY, vary == null ? "origin" : vary + ", origin");
        var origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin == null || !isAllowed(origin)) return;
        response.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        response.set(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, READABLE_HEADERS);
    }
}
