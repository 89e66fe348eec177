/// The commands on Redis's format for single values: `DUMP` and `RESTORE`.
@NullMarked
package org.bellwether.redis.dump;

import org.jspecify.annotations.NullMarked;
