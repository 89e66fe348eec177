package org.bellwether.machine.rows;

import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.storage.Stamp;

/// The catalog's counts of the rows for leases, traits and remembered outcomes.
///
/// @param lastSerial    the number of all leases that were ever granted
/// @param traits        the number of keys with [Traits]
/// @param outcomesUntil the deadline of the last remembered outcome
public record SideRows(long lastSerial, int leases, long traits, long outcomesUntil) {
    public static final SideRows NONE = new SideRows(0, 0, 0, 0);

    public static SideRows read(FieldReader in) {
        return new SideRows(in.i64(), in.i32(), in.i64(), in.i64());
    }

    public void write(FieldWriter out) {
        out.i64(lastSerial).i32(leases).i64(traits).i64(outcomesUntil);
    }

    public SideRows withNewLease() {
        return new SideRows(lastSerial + 1, leases + 1, traits, outcomesUntil);
    }

    public SideRows withoutLease() {
        return new SideRows(lastSerial, leases - 1, traits, outcomesUntil);
    }

    public SideRows withMoreTraits(int added) {
        return new SideRows(lastSerial, leases, traits + added, outcomesUntil);
    }

    public SideRows withOutcomeUntil(long deadline) {
        return new SideRows(lastSerial, leases, traits, Math.max(outcomesUntil, deadline));
    }

    /// Whether any of these rows must stay when all keys are deleted.
    public boolean outliveKeys(Stamp now) {
        return leases > 0 || outcomesUntil > now.elapsedMillis();
    }

    /// Returns the counts after all rows were deleted.
    public SideRows cleared() {
        return new SideRows(lastSerial, 0, 0, 0);
    }
}
