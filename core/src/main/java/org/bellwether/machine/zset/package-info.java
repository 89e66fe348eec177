/// The commands on sorted sets.
@NullMarked
package org.bellwether.machine.zset;

import org.jspecify.annotations.NullMarked;
