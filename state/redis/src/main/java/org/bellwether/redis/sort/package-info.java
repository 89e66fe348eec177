/// The commands on the order of elements: `SORT`.
@NullMarked
package org.bellwether.redis.sort;

import org.jspecify.annotations.NullMarked;
