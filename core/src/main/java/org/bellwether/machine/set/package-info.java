/// The commands on sets.
@NullMarked
package org.bellwether.machine.set;

import org.jspecify.annotations.NullMarked;
