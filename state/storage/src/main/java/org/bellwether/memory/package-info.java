/// The memory of a node: how it is divided, and how much of it is in use.
@NullMarked
package org.bellwether.memory;

import org.jspecify.annotations.NullMarked;
