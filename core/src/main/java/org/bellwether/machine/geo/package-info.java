/// The commands on places, which are members of sorted sets.
@NullMarked
package org.bellwether.machine.geo;

import org.jspecify.annotations.NullMarked;
