package org.bellwether.lua.tree;

import org.jspecify.annotations.Nullable;

/// A local variable that a closure has captured.
final class SharedVariable {
    @Nullable
    Object value;

    SharedVariable(@Nullable Object value) {
        this.value = value;
    }
}
