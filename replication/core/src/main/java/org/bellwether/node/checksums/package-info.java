/// Compares the tables of all nodes, and repairs those that differ. Start reading at [Divergence].
@NullMarked
package org.bellwether.node.checksums;

import org.jspecify.annotations.NullMarked;
