/// Communication between nodes: the transport contract, the messages and their encoding.
@NullMarked
package org.bellwether.transport;

import org.jspecify.annotations.NullMarked;
