package org.bellwether.machine.rows;

import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.storage.Stamp;

/// The catalog's counts of the rows for leases, traits and remembered outcomes.
///
/// @param lastSerial    the number of all leases that were ever granted
/// @param traits        the number of keys with [Traits]
/// @param outcomesUntil the deadline of the last remembered outcome
public record CoordinationCounts(long lastSerial, int leases, long traits, long outcomesUntil) {
    public static final CoordinationCounts NONE = new CoordinationCounts(0, 0, 0, 0);

    public static CoordinationCounts read(FieldReader in) {
        return new CoordinationCounts(in.i64(), in.i32(), in.i64(), in.i64());
    }

    public void write(FieldWriter out) {
        out.i64(lastSerial).i32(leases).i64(traits).i64(outcomesUntil);
    }

    public CoordinationCounts withNewLease() {
        return new CoordinationCounts(lastSerial + 1, leases + 1, traits, outcomesUntil);
    }

    public CoordinationCounts withoutLease() {
        return new CoordinationCounts(lastSerial, leases - 1, traits, outcomesUntil);
    }

    public CoordinationCounts withMoreTraits(int added) {
        return new CoordinationCounts(lastSerial, leases, traits + added, outcomesUntil);
    }

    public CoordinationCounts withOutcomeUntil(long deadline) {
        return new CoordinationCounts(lastSerial, leases, traits,
                Math.max(outcomesUntil, deadline));
    }

    /// Whether any of these rows must stay when all keys are deleted.
    public boolean outliveKeys(Stamp now) {
        return leases > 0 || outcomesUntil > now.elapsedMillis();
    }

    /// Returns the counts after all rows were deleted.
    public CoordinationCounts cleared() {
        return new CoordinationCounts(lastSerial, 0, 0, 0);
    }
}
