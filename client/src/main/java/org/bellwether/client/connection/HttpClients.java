package org.bellwether.client.connection;

import java.net.http.HttpClient;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/// Knows the HTTP clients of this process. Each has a thread in a system call, for which the JVM would
/// wait 0.3 s at its exit. Safe for several threads.
public final class HttpClients {
    private static final Set<HttpClient> BUILT = Collections.newSetFromMap(new WeakHashMap<>());

    private HttpClients() {}

    public static HttpClient build(HttpClient.Builder builder) {
        var client = builder.build();
        synchronized (BUILT) {
            BUILT.add(client);
        }
        return client;
    }

    /// Cancels all requests. Called when the program has nothing left to do.
    public static void shutDownAll() {
        synchronized (BUILT) {
            List.copyOf(BUILT).forEach(HttpClient::shutdownNow);
        }
    }
}
