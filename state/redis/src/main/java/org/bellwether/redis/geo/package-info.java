/// The commands on places, which are members of sorted sets.
@NullMarked
package org.bellwether.redis.geo;

import org.jspecify.annotations.NullMarked;
