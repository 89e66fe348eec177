/// The commands on HyperLogLogs.
@NullMarked
package org.bellwether.redis.hyperloglog;

import org.jspecify.annotations.NullMarked;
