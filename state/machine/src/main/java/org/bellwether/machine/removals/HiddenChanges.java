package org.bellwether.machine.removals;

import org.bellwether.machine.rows.Location;

/// Knows the changes of a key that its row does not show: an absent key came and went, or the
/// key's database was swapped. `WATCH` must notice these too.
///
/// This knowledge is no part of the state, and only the leader acts on it. It may suspect a key
/// that has not changed, which makes a client repeat its transaction. It never misses a change.
@FunctionalInterface
public interface HiddenChanges {
    HiddenChanges NONE = (_, _) -> 0;

    /// Returns the last revision that may have created the absent key, or swapped its database.
    long lastHiddenChange(Location key, boolean isAbsent);
}
