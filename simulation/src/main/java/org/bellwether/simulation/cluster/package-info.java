/// Runs the real code of nodes on simulated machines and a simulated network, and injects faults.
@NullMarked
package org.bellwether.simulation.cluster;

import org.jspecify.annotations.NullMarked;
