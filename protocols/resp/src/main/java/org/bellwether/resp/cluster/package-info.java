/// The cluster as clients of Redis Cluster and Redis Sentinel see it.
@NullMarked
package org.bellwether.resp.cluster;

import org.jspecify.annotations.NullMarked;
