package org.bellwether.redis.stream;

import java.util.List;
import java.util.Locale;
import org.bellwether.redis.command.Invocation;
import org.jspecify.annotations.Nullable;

/// The effect of removing an entry on the groups in which it is pending, or not delivered yet.
enum GroupReferences {
    /// The entry stays pending.
    KEEPREF,
    /// The entry stops being pending.
    DELREF,
    /// The entry is only removed if all groups have acknowledged it.
    ACKED;

    /// Returns null if the argument is none of the words.
    static @Nullable GroupReferences at(Invocation call, int index) {
        for (var each : values())
            if (call.isOptionSinceV5(index, each.name().toLowerCase(Locale.ROOT))) return each;
        return null;
    }

    /// Prepares the removal of an entry.
    ///
    /// @return false if it must stay
    boolean release(List<ConsumerGroup> groups, StreamId id) {
        if (this == DELREF) groups.forEach(group -> group.acknowledge(id));
        return this != ACKED || groups.stream()
                .noneMatch(group -> id.isAfter(group.lastId()) || group.delivery(id) != null);
    }
}
