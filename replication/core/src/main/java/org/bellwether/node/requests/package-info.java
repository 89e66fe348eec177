/// Reads and writes that wait for their outcome.
@NullMarked
package org.bellwether.node.requests;

import org.jspecify.annotations.NullMarked;
