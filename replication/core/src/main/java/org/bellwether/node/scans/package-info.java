/// Reads many rows in the background: pages of keys, ranges, large collections and counts.
@NullMarked
package org.bellwether.node.scans;

import org.jspecify.annotations.NullMarked;
