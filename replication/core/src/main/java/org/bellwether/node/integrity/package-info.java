/// What nodes know about corruption of each other's data, and the node's side of the scrub.
@NullMarked
package org.bellwether.node.integrity;

import org.jspecify.annotations.NullMarked;
