/// How the server of a protocol from another module joins a node.
@NullMarked
package org.bellwether.server.frontend;

import org.jspecify.annotations.NullMarked;
