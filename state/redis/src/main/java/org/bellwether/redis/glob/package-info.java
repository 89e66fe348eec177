/// Patterns with wildcards, as Redis defines them. The state machine uses them too, so this package is pure.
@NullMarked
package org.bellwether.redis.glob;

import org.jspecify.annotations.NullMarked;
