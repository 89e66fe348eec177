/// Watches: reads that wait for changes in the history.
@NullMarked
package org.bellwether.node.watches;

import org.jspecify.annotations.NullMarked;
