/// The layer that all client protocols share: limits on connections and on the memory that clients use.
@NullMarked
package org.bellwether.frontend.connections;

import org.jspecify.annotations.NullMarked;
