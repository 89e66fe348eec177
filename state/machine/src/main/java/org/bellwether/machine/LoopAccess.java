package org.bellwether.machine;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets work on another thread use what belongs to the event loop.
public interface LoopAccess {
    /// See [Draft#withLoop].
    <T extends @Nullable Object> T withLoop(Supplier<T> task);
}
