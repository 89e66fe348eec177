package org.bellwether.simulation.invariants;

import java.util.function.Supplier;
import org.bellwether.simulation.world.World;

/// Reports broken rules to the simulated world, which then ends the run.
///
/// @param blind reports nothing, so that only the clients can find a bug
record Violations(World world, boolean blind) {
    void report(String what) {
        if (!blind) world.violated(what);
    }

    void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) report(otherwise.get());
    }
}
