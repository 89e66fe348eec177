package org.bellwether.resp;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The keys that one client watches. Redis notes each change of such a key, and a node compares the
/// key's state at `EXEC` with that at `WATCH`. So only Redis sees changes that undo each other.
final class WatchedKeys {
    private final List<Watched> all = new ArrayList<>();

    private static final class Watched {
        final int database;
        final String key;
        /// The database that has the contents which were watched.
        int swappedTo;
        boolean wasSwapped;

        Watched(int database, String key) {
            this.database = database;
            this.key = key;
            this.swappedTo = database;
        }
    }

    void add(int database, List<String> keys) {
        keys.forEach(key -> all.add(new Watched(database, key)));
    }

    void clear() {
        all.clear();
    }

    /// Notes a `SWAPDB` of any client.
    void swapped(int one, int other) {
        for (var watched : all) {
            if (one == other || watched.swappedTo != one && watched.swappedTo != other) continue;
            watched.swappedTo = watched.swappedTo == one ? other : one;
            watched.wasSwapped = true;
        }
    }

    boolean isAnySwappedBack() {
        return all.stream().anyMatch(each -> each.wasSwapped && each.swappedTo == each.database);
    }

    /// Changes the database that the client has selected.
    boolean isAnyAbsent(RespClient redis) throws IOException {
        for (var watched : all) {
            redis.call("SELECT", Integer.toString(watched.database));
            if (redis.call("EXISTS", watched.key).equals(0L)) return true;
        }
        return false;
    }
}
