package org.bellwether.machine.rows;

import org.bellwether.api.Bytes;

/// A key of a database.
public record Location(int database, Bytes key) {
    // The generated methods go through method handles, which are slow until they are compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof Location that && database == that.database
                && key.equals(that.key);
    }

    @Override
    public int hashCode() {
        return 31 * database + key.hashCode();
    }
}
