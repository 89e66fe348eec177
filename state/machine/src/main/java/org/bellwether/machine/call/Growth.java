package org.bellwether.machine.call;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyUse;

/// How a command makes keys larger. A short command can store a large result, and the leader must know that before it
/// appends the next one.
public sealed interface Growth {
    /// It makes no key larger.
    Growth NONE = new Adds(List.of(), 0);

    /// Adds its arguments to these keys.
    record Adds(List<Bytes> keys, long bytes) implements Growth {}

    /// Stores a result that is made of the sources.
    record Stores(List<Bytes> sources, Bytes target) implements Growth {}

    /// Stores a result of at most this size, whatever the keys hold.
    record Creates(Bytes target, long bytes) implements Growth {}

    /// Fills a string with zeros up to this length.
    record Extends(Bytes target, long length) implements Growth {}

    /// Gives a value another name, or moves it to another database.
    record Renames(Bytes source, Bytes target) implements Growth {}

    /// Afterwards, any key may hold a large value.
    record Unknown() implements Growth {}

    /// Describes a call that stores what it makes of the keys that it reads.
    static Growth ofResult(KeyUse keys) {
        if (keys.written().isEmpty()) return NONE;
        return keys.reach() == KeyUse.Reach.READS_ANY
                ? new Creates(keys.written().getLast(), Long.MAX_VALUE)
                : new Stores(keys.read(), keys.written().getLast());
    }
}
