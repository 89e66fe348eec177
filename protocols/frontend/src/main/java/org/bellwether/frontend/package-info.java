/// How the server of a protocol from another module joins a node.
@NullMarked
package org.bellwether.frontend;

import org.jspecify.annotations.NullMarked;
