/// The commands on the bits of strings.
@NullMarked
package org.bellwether.redis.bits;

import org.jspecify.annotations.NullMarked;
