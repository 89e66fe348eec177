package org.bellwether.resp.scripts;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// A set of libraries, in which no two functions have the same name. It never changes.
///
/// @param byName     in the order of their loading
/// @param byFunction by the names of the functions in lower case
/// @param bytes      the encoded size
record Libraries(Map<String, Library> byName, Map<String, Callable> byFunction, long bytes) {
    static final Libraries NONE = of(List.of(), List.of());

    /// A function with its library.
    record Callable(Library library, Library.Export function) {}

    /// @param added each takes the place of a kept library with the same name
    /// @throws CommandError if two functions would have one name
    static Libraries of(Collection<Library> kept, List<Library> added) {
        var byName = new LinkedHashMap<String, Library>();
        kept.forEach(library -> byName.put(library.name(), library));
        added.forEach(library -> byName.remove(library.name()));
        added.forEach(library -> byName.put(library.name(), library));
        var byFunction = new HashMap<String, Callable>();
        long bytes = 0;
        for (var library : byName.values()) {
            bytes += ScriptsCodec.bytesOf(library);
            for (var function : library.functions()) {
                if (byFunction.put(function.name().toLowerCase(Locale.ROOT),
                        new Callable(library, function)) != null)
                    throw new CommandError("ERR Function " + function.name() + " already exists");
            }
        }
        return new Libraries(byName, byFunction, bytes);
    }

    Collection<Library> all() {
        return byName.values();
    }

    @Nullable
    Library named(String name) {
        return byName.get(name);
    }

    @Nullable
    Callable function(String name) {
        return byFunction.get(name.toLowerCase(Locale.ROOT));
    }

    int functionCount() {
        return byFunction.size();
    }
}
