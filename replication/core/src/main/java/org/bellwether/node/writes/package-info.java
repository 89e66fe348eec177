/// Writes, from the caller to the outcome, on the leader and on other nodes.
@NullMarked
package org.bellwether.node.writes;

import org.jspecify.annotations.NullMarked;
