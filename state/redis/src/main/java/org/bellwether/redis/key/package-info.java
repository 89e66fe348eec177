/// The commands on keys of any type, and on databases.
@NullMarked
package org.bellwether.redis.key;

import org.jspecify.annotations.NullMarked;
