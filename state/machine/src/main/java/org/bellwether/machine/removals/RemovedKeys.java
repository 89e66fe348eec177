package org.bellwether.machine.removals;

import java.util.HashMap;
import java.util.Map;
import org.bellwether.api.Revision;
import org.bellwether.machine.rows.Location;

/// The keys that one entry has removed, each with the revision that had created it. They tell a
/// watch of an absent key that the key came and went. After the commit, they enter the
/// [RecentRemovals].
public final class RemovedKeys implements HiddenChanges {
    /// Further keys are noted without their names, so that a commit stays short.
    private static final int NAMED_MAX = 4_096;

    /// The revision that created each key.
    final Map<Location, Long> named = new HashMap<>();
    /// For a database, the last revision that can have created a key which is not named.
    final Map<Integer, Long> unnamed = new HashMap<>();
    /// For a database, the last revision that exchanged it with another one.
    final Map<Integer, Long> swaps = new HashMap<>();

    public void add(Location key, Revision created) {
        if (named.size() < NAMED_MAX)
            named.merge(key, created.number(), Math::max);
        else
            addUnnamed(key.database(), created);
    }

    public void addUnnamed(int database, Revision createdThrough) {
        unnamed.merge(database, createdThrough.number(), Math::max);
    }

    public void addSwap(int database, Revision at) {
        swaps.put(database, at.number());
    }

    @Override
    public long lastHiddenChange(Location key, boolean isAbsent) {
        long swapped = swaps.getOrDefault(key.database(), 0L);
        if (!isAbsent) return swapped;
        return Math.max(swapped,
                Math.max(unnamed.getOrDefault(key.database(), 0L), named.getOrDefault(key, 0L)));
    }
}
