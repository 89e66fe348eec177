/// Puts a node together from a directory and two addresses, and takes it apart again in good order.
@NullMarked
package org.bellwether.server;

import org.jspecify.annotations.NullMarked;
