/// The commands on the bits of strings.
@NullMarked
package org.bellwether.machine.bits;

import org.jspecify.annotations.NullMarked;
