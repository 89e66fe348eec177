/// The front end for Redis clients. `docs/redis-compatibility.md` lists the differences from Redis.
@NullMarked
package org.bellwether.resp;

import org.jspecify.annotations.NullMarked;
