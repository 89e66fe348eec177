package org.bellwether.http;

import java.util.function.BiConsumer;
import org.bellwether.frontend.security.Access;
import org.jspecify.annotations.Nullable;

/// Writes the figures of the node for Prometheus.
@FunctionalInterface
public interface MetricsPage {
    /// Called on the event loop.
    ///
    /// @param accept  the header `Accept`; null for none
    /// @param scraper decides which keys and users the page may name
    /// @param done    told the content type and the text, on the event loop; the text is empty after an error
    /// @return false if too many requests wait already; `done` is then not called
    boolean render(@Nullable String accept, Access scraper,
            BiConsumer<String, byte[]> done);
}
