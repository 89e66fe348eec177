/// Messages that reply to no request: channels, keyspace events, and invalidations of cached keys.
@NullMarked
package org.bellwether.resp.pubsub;

import org.jspecify.annotations.NullMarked;
