package org.bellwether.machine.keyspace;

import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.storage.Stamp;

/// The catalog's counts of the rows for leases, traits and remembered outcomes.
///
/// @param lastSerial    the number of all leases that were ever granted
/// @param traits        the number of keys with [Traits]
/// @param outcomesUntil the deadline of the last remembered outcome
public record SideRows(long lastSerial, int leases, long traits, long outcomesUntil) {
    static final SideRows NONE = new SideRows(0, 0, 0, 0);

    static SideRows read(FieldReader in) {
        return new SideRows(in.i64(), in.i32(), in.i64(), in.i64());
    }

    void write(FieldWriter out) {
        out.i64(lastSerial).i32(leases).i64(traits).i64(outcomesUntil);
    }

    SideRows withNewLease() {
        return new SideRows(lastSerial + 1, leases + 1, traits, outcomesUntil);
    }

    SideRows withoutLease() {
        return new SideRows(lastSerial, leases - 1, traits, outcomesUntil);
    }

    SideRows withMoreTraits(int added) {
        return new SideRows(lastSerial, leases, traits + added, outcomesUntil);
    }

    SideRows withOutcomeUntil(long deadline) {
        return new SideRows(lastSerial, leases, traits, Math.max(outcomesUntil, deadline));
    }

    /// Whether any of these rows must stay when all keys are deleted.
    boolean outliveKeys(Stamp now) {
        return leases > 0 || outcomesUntil > now.elapsedMillis();
    }

    /// Returns the counts after all rows were deleted.
    SideRows cleared() {
        return new SideRows(lastSerial, 0, 0, 0);
    }
}
