/// What the parts of a node share: the node as they see it, and its events.
@NullMarked
package org.bellwether.node.context;

import org.jspecify.annotations.NullMarked;
