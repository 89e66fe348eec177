/// Decides whether empty nodes create a cluster. It does no I/O, so the simulation runs it too.
@NullMarked
package org.bellwether.node.bootstrap;

import org.jspecify.annotations.NullMarked;
