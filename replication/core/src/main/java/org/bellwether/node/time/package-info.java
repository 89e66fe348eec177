/// Keeps the cluster's clocks, and decides when expired keys and an announced upgrade are due.
@NullMarked
package org.bellwether.node.time;

import org.jspecify.annotations.NullMarked;
