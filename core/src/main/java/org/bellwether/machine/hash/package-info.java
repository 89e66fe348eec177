/// The commands on hashes.
@NullMarked
package org.bellwether.machine.hash;

import org.jspecify.annotations.NullMarked;
