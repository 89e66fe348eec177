package org.bellwether.http.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// The target of a request, without normalization: keys are bytes, so `a//b`, `..` and `%2F` are
/// all different keys.
///
/// @param path  still percent-encoded, without the query
/// @param query the text after `?`, still percent-encoded; null if there is none
public record Target(String path, @Nullable String query) {
    private static final String TIMING = "timing";
    private static final Pattern TIMING_PARAMETER = Pattern
            .compile("\\?(.*&)?timing(=|=true)?(&|$)");

    public static Target parse(String uri) {
        String rest = uri;
        if (!rest.startsWith("/")) {
            rest = withoutAuthority(uri);
        }
        int question = rest.indexOf('?');
        return question < 0
                ? new Target(rest, null)
                : new Target(rest.substring(0, question), rest.substring(question + 1));
    }

    /// Clients send the absolute form, `http://host:port/path`, to proxies. Every server must
    /// accept it (RFC 9112 §3.2.2).
    private static String withoutAuthority(String uri) {
        int start = authorityStart(uri);
        if (start < 0)
            throw BadRequest.of("the request target '" + abbreviate(uri) + "' is not a path");
        String rest = uri.substring(authorityEnd(uri, start));
        return rest.startsWith("/") ? rest : "/" + rest;
    }

    /// Returns the host and the port of a target in absolute form, else null.
    public static @Nullable String authority(String uri) {
        int start = authorityStart(uri);
        return start < 0 ? null : uri.substring(start, authorityEnd(uri, start));
    }

    /// Returns the position of the path.
    public static int pathStart(String uri) {
        int start = authorityStart(uri);
        return start < 0 ? 0 : authorityEnd(uri, start);
    }

    private static int authorityStart(String uri) {
        if (uri.regionMatches(true, 0, "http://", 0, 7)) return 7;
        return uri.regionMatches(true, 0, "https://", 0, 8) ? 8 : -1;
    }

    private static int authorityEnd(String uri, int start) {
        int end = start;
        while (end < uri.length() && uri.charAt(end) != '/' && uri.charAt(end) != '?')
            end++;
        return end;
    }

    /// Returns the rest of the path after this prefix, decoded.
    public Bytes keyAfter(String prefix) {
        return unescape(path.substring(prefix.length()));
    }

    public boolean hasParameter(String name) {
        return query != null
                && (query.startsWith(name + "=") || parameters().containsKey(name));
    }

    /// Returns the query parameters, decoded. In `form_key`, which is returned as `key`, a `+` is a
    /// space.
    Map<String, Bytes> parameters() {
        if (query == null || query.isEmpty()) return Map.of();
        var parameters = new LinkedHashMap<String, Bytes>();
        for (var part : query.split("&", -1)) {
            int equals = part.indexOf('=');
            var name = new String(
                    unescape(equals < 0 ? part : part.substring(0, equals)).array(), UTF_8);
            if (name.isEmpty()) throw BadRequest.of("a query parameter has no name");
            var text = equals < 0 ? "" : part.substring(equals + 1);
            if (name.equals("form_key")) {
                name = "key";
                text = text.replace('+', ' ');
            }
            if (parameters.put(name, unescape(text)) != null) {
                throw BadRequest.of(
                        "the query parameter '" + Bytes.utf8(name) + "' is given twice");
            }
        }
        parameters.remove(TIMING);
        return parameters;
    }

    /// Whether a request asks for the header `Server-Timing`, which every path takes.
    public static boolean asksForTiming(String uri) {
        return uri.contains(TIMING) && TIMING_PARAMETER.matcher(uri).find();
    }

    /// Decodes percent-encoding into bytes. A `+` stays a plus sign.
    static Bytes unescape(String text) {
        byte[] raw = text.getBytes(ISO_8859_1);
        if (text.indexOf('%') < 0) return Bytes.wrap(raw);
        int length = 0;
        for (int i = 0; i < raw.length; i++) {
            byte b = raw[i];
            if (b == '%') {
                int high = i + 2 < raw.length ? Character.digit(raw[i + 1], 16) : -1;
                int low = high < 0 ? -1 : Character.digit(raw[i + 2], 16);
                if (low < 0) {
                    throw BadRequest.of("malformed percent-encoding at character " + i + " of '"
                            + abbreviate(text) + "'");
                }
                b = (byte) (high << 4 | low);
                i += 2;
            }
            raw[length++] = b;
        }
        return Bytes.wrap(Arrays.copyOf(raw, length));
    }

    private static String abbreviate(String text) {
        return Bytes.utf8(text).toString();
    }
}
