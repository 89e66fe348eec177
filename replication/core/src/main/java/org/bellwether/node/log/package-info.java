/// The node's use of its log: writing it on the disk thread, and applying it again at the start.
@NullMarked
package org.bellwether.node.log;

import org.jspecify.annotations.NullMarked;
