/// Simulates what a machine gives a process: time, randomness, threads and disks.
@NullMarked
package org.bellwether.simulation.world;

import org.jspecify.annotations.NullMarked;
