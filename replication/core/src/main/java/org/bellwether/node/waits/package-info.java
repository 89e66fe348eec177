/// Calls that wait for data, such as `BLPOP`; see ADR 17.
@NullMarked
package org.bellwether.node.waits;

import org.jspecify.annotations.NullMarked;
