/// The commands on the order of elements: `SORT`.
@NullMarked
package org.bellwether.machine.sort;

import org.jspecify.annotations.NullMarked;
