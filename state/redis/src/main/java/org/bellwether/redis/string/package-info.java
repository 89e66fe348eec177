/// The commands on strings.
@NullMarked
package org.bellwether.redis.string;

import org.jspecify.annotations.NullMarked;
