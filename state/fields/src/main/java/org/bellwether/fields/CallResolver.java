package org.bellwether.fields;

import org.bellwether.api.StoreCall;

/// Finds the definitions of the Redis commands in a request that is decoded.
@FunctionalInterface
public interface CallResolver {
    /// @throws IllegalArgumentException if the name or the number of arguments is wrong
    StoreCall resolve(NamedCall call);
}
