/// Observes all nodes, and checks what must hold after every event. Start reading at [Invariants].
@NullMarked
package org.bellwether.simulation.invariants;

import org.jspecify.annotations.NullMarked;
