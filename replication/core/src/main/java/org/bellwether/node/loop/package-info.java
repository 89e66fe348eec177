/// The event loop, as a node sees it, and the failures on it that stop the node.
@NullMarked
package org.bellwether.node.loop;

import org.jspecify.annotations.NullMarked;
