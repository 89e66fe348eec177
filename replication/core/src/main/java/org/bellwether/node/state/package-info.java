/// Connects the tasks that work on the tables as a whole: scans, eviction, snapshots and checksums.
@NullMarked
package org.bellwether.node.state;

import org.jspecify.annotations.NullMarked;
