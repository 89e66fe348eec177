/// The context that the parts of a node share, and its event log.
@NullMarked
package org.bellwether.node.context;

import org.jspecify.annotations.NullMarked;
