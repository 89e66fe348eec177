package org.bellwether.http;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The access that an operator has given to web pages.
///
/// @param hosts   names of the node beside its advertised ones, in lower case
/// @param origins sites whose pages may use the API, in lower case and without the default port
/// @param devOrigins that of the controls of `bell dev`, and then those of its nodes; empty for any other node
public record BrowserAccess(Set<String> hosts, Set<String> origins, List<String> devOrigins) {
    public static final BrowserAccess DEFAULT = new BrowserAccess(Set.of(), Set.of(), List.of());

    private static final Pattern HOST = Pattern.compile("[a-z0-9._-]+");
    private static final Pattern ORIGIN = Pattern
            .compile("[a-z][a-z0-9+.-]*://([a-z0-9._-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

    /// @throws IllegalArgumentException if a value is malformed; the message names the option
    public static BrowserAccess of(Collection<String> hosts, Collection<String> origins) {
        return new BrowserAccess(hosts.stream().map(BrowserAccess::host)
                .collect(Collectors.toUnmodifiableSet()),
                origins.stream().map(BrowserAccess::origin)
                        .collect(Collectors.toUnmodifiableSet()),
                List.of());
    }

    /// Lets the consoles of a development cluster use all its nodes, so they outlive their own.
    public BrowserAccess inDevCluster(List<String> ofDev) {
        var checked = ofDev.stream().map(BrowserAccess::origin).toList();
        return new BrowserAccess(hosts, Stream.concat(origins.stream(), checked.stream().skip(1))
                .collect(Collectors.toUnmodifiableSet()), checked);
    }

    private static String host(String text) {
        var host = text.strip().toLowerCase(Locale.ROOT);
        if (HOST.matcher(host).matches()) return host;
        throw new IllegalArgumentException(
                "--http-hosts takes host names without a port, as in bell.example; got '" + text
                        + "'");
    }

    private static String origin(String text) {
        var origin = text.strip().toLowerCase(Locale.ROOT);
        if (origin.endsWith("/")) origin = origin.substring(0, origin.length() - 1);
        if (ORIGIN.matcher(origin).matches()) return withoutDefaultPort(origin);
        throw new IllegalArgumentException(
                "--http-origins takes the sites of web pages, each as in https://ui.example:8443;"
                        + " got '" + text + "'");
    }

    /// @param origin in lower case
    static String withoutDefaultPort(String origin) {
        var port = origin.startsWith("https:") ? ":443" : ":80";
        return origin.endsWith(port)
                ? origin.substring(0, origin.length() - port.length())
                : origin;
    }
}
