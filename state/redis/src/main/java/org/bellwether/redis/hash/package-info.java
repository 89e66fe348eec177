/// The commands on hashes.
@NullMarked
package org.bellwether.redis.hash;

import org.jspecify.annotations.NullMarked;
