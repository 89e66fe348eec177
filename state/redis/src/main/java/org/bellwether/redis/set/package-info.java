/// The commands on sets.
@NullMarked
package org.bellwether.redis.set;

import org.jspecify.annotations.NullMarked;
