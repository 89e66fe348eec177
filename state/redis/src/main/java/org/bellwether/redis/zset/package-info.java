/// The commands on sorted sets.
@NullMarked
package org.bellwether.redis.zset;

import org.jspecify.annotations.NullMarked;
