/// Lets the Redis front ends of different nodes talk to each other (ADR 24). Used on the event loop only.
@NullMarked
package org.bellwether.resp.nodes;

import org.jspecify.annotations.NullMarked;
