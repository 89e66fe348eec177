/// Confirms popped elements that have reached their clients, and returns the others; see ADR 32.
@NullMarked
package org.bellwether.node.redelivery;

import org.jspecify.annotations.NullMarked;
