/// Queues, a cache, coordination and backups on one cluster, through faults.
@NullMarked
package org.bellwether.tests.soak;

import org.jspecify.annotations.NullMarked;
