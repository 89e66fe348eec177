/// Keeps the stored bytes within `maxmemory` (ADR 23). Start reading at [Eviction].
@NullMarked
package org.bellwether.node.eviction;

import org.jspecify.annotations.NullMarked;
