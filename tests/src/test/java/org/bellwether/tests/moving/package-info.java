/// `bell import`, `bell export`, and Redis as a replica of the cluster, with real servers.
@NullMarked
package org.bellwether.tests.moving;

import org.jspecify.annotations.NullMarked;
