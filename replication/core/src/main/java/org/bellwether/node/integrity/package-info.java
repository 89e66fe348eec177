/// Reports of corruption between nodes, and the node's side of the scrub.
@NullMarked
package org.bellwether.node.integrity;

import org.jspecify.annotations.NullMarked;
