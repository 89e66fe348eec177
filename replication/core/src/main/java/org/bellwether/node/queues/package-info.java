/// Finds and measures the lists, sorted sets and streams from which workers take jobs.
@NullMarked
package org.bellwether.node.queues;

import org.jspecify.annotations.NullMarked;
