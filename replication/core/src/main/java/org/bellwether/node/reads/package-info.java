/// Reads, from the caller to the outcome.
@NullMarked
package org.bellwether.node.reads;

import org.jspecify.annotations.NullMarked;
