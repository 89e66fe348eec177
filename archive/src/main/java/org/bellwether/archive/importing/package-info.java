/// `bell import`: copies an RDB file or a running Redis into a cluster, as a client of both (ADR 25).
@NullMarked
package org.bellwether.archive.importing;

import org.jspecify.annotations.NullMarked;
