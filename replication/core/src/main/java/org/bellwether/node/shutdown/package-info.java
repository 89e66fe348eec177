/// Lets a node stop or leave the cluster without losing replies.
@NullMarked
package org.bellwether.node.shutdown;

import org.jspecify.annotations.NullMarked;
