/// Published job queues through many failovers, on Bellwether and on Redis with Sentinel.
@NullMarked
package org.bellwether.tests.failover;

import org.jspecify.annotations.NullMarked;
