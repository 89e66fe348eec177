/// The event loop, as a node sees it.
@NullMarked
package org.bellwether.node.loop;

import org.jspecify.annotations.NullMarked;
