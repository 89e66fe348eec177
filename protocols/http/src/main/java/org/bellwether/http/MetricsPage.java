package org.bellwether.http;

import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Writes the figures of the node for Prometheus.
@FunctionalInterface
public interface MetricsPage {
    /// Called on the event loop.
    ///
    /// @param accept  the header `Accept`; null for none
    /// @param mayRead whether the page may name a key
    /// @param done    told the content type and the text, on the event loop; the text is empty after an error
    /// @return false if too many requests wait already; `done` is then not called
    boolean render(@Nullable String accept, Predicate<Bytes> mayRead,
            BiConsumer<String, byte[]> done);
}
