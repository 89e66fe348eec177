/// Takes the requests of a Redis client from its socket to the store, and their replies back. Start
/// reading at [RespConnection].
@NullMarked
package org.bellwether.resp.connection;

import org.jspecify.annotations.NullMarked;
