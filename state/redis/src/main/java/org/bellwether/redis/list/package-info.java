/// The commands on lists.
@NullMarked
package org.bellwether.redis.list;

import org.jspecify.annotations.NullMarked;
