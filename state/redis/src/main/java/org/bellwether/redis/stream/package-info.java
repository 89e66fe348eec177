/// The commands on streams.
@NullMarked
package org.bellwether.redis.stream;

import org.jspecify.annotations.NullMarked;
