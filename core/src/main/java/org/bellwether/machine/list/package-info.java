/// The commands on lists.
@NullMarked
package org.bellwether.machine.list;

import org.jspecify.annotations.NullMarked;
